import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Fields } from "./api";
import { parseExactly } from "./api/exact-json";
import { InputError } from "./dialog";
import { t } from "./i18n";
import { linesOf, parseTypedLines } from "./typed-values";

interface FieldProps {
  label: string;
  name: string;
  value?: string | number | undefined;
  type?: "text" | "number" | "password";
  required?: boolean;
  placeholder?: string;
  min?: number;
  max?: number;
  step?: number;
  /** The number of lines. More than one renders a text area. */
  rows?: number;
  /** Suggested values. Other values are accepted too. */
  suggestions?: string[];
  note?: ComponentChildren;
  onInput?: (value: string) => void;
}

/** A labelled, uncontrolled input. Its value is read from the form on submit. */
export function Field({ label, name, value = "", type = "text", required = false, placeholder, min, max, step, rows = 1, suggestions, note, onInput }: FieldProps) {
  const common = { name, required, placeholder, spellcheck: false, defaultValue: String(value) } as const;
  return (
    <label>
      <span>{label}</span>
      {rows > 1 ? (
        <textarea {...common} rows={rows} />
      ) : (
        <input
          {...common}
          // The input's props are a union discriminated by `type`, so narrow it to one member.
          {...({ type } as { type: "text" })}
          min={min}
          max={max}
          step={step}
          onInput={(event) => onInput?.(event.currentTarget.value)}
          autocomplete={type === "password" ? "new-password" : "off"}
          list={suggestions === undefined ? undefined : name + "-offers"}
        />
      )}
      {suggestions !== undefined && (
        <datalist id={name + "-offers"}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
      {note !== undefined && <small>{note}</small>}
    </label>
  );
}

interface ChoiceProps {
  label: string;
  name: string;
  value?: string | undefined;
  /** Maps each submitted value to its label. */
  choices: Record<string, string>;
  onChoice?: (value: string) => void;
  note?: ComponentChildren;
}

export function Choice({ label, name, value = "", choices, onChoice, note }: ChoiceProps) {
  // Kept in state, so that re-rendering another field does not reset the selection.
  const [chosen, setChosen] = useState(value);
  return (
    <label>
      <span>{label}</span>
      <select
        name={name}
        value={chosen}
        onChange={(event) => {
          setChosen(event.currentTarget.value);
          onChoice?.(event.currentTarget.value);
        }}
      >
        {Object.entries(choices).map(([sent, read]) => (
          <option key={sent} value={sent}>
            {read}
          </option>
        ))}
      </select>
      {note !== undefined && <small>{note}</small>}
    </label>
  );
}

export function Check({ label, name, on = false }: { label: string; name: string; on?: boolean }) {
  return (
    <label class="check">
      <input name={name} type="checkbox" defaultChecked={on} /> {label}
    </label>
  );
}

export function textOf(fields: FormData, name: string): string {
  return String(fields.get(name) ?? "");
}

/** Splits a list at commas, also at those of a Chinese keyboard. */
export function splitCommas(text: string): string[] {
  return text.split(/[,，、；]/).map((each) => each.trim()).filter((each) => each !== "");
}

/** A password that nobody can recover is typed twice. Read it with `newPasswordOf`. */
export function NewPassword({ label = t("Password") }: { label?: string }) {
  return (
    <>
      <Field label={label} name="password" type="password" required />
      <Field label={t("Repeat the password")} name="repeated" type="password" required />
    </>
  );
}

export function newPasswordOf(fields: FormData): string {
  if (fields.has("repeated") && textOf(fields, "repeated") !== textOf(fields, "password")) {
    throw new InputError(t("The two passwords differ."));
  }
  return textOf(fields, "password");
}

/** The labels of policy definition keys. With the prefix `x-`, they are also queue arguments. */
const SETTINGS: Record<string, string> = {
  "message-ttl": t("Message TTL (ms)"),
  "max-length": t("Max length (ready messages)"),
  "max-length-bytes": t("Max length (ready bytes)"),
  overflow: t("Overflow behaviour"),
  "dead-letter-exchange": t("Dead letter exchange"),
  "dead-letter-routing-key": t("Dead letter routing key"),
  "delivery-limit": t("Delivery limit"),
  expires: t("Expire when unused for (ms)"),
};

const NUMBERS = new Set(["message-ttl", "max-length", "max-length-bytes", "delivery-limit", "expires"]);

const OVERFLOWS = {
  "": t("not set: drop oldest"),
  "drop-head": t("drop oldest"),
  "reject-publish": t("reject new messages"),
  "reject-publish-dlx": t("dead-letter new messages"),
};

/** @param of the current settings, by policy definition key */
export function Settings({ of }: { of: Fields }) {
  const others = Object.fromEntries(Object.entries(of).filter(([name, value]) => !Object.hasOwn(SETTINGS, name) || value === ""));
  const shown = (name: string) => (of[name] === undefined ? undefined : typeof of[name] === "string" ? of[name] : JSON.stringify(of[name]));
  return (
    <>
      <div class="pairs">
        {Object.entries(SETTINGS).map(([name, label]) =>
          name === "overflow" ? (
            <Choice key={name} label={label} name={name} value={shown(name)} choices={OVERFLOWS} />
          ) : (
            <Field key={name} label={label} name={name} value={shown(name)} type={NUMBERS.has(name) ? "number" : "text"} min={0} placeholder={t("not set")} />
          ),
        )}
      </div>
      <small>{t("With a routing key but no exchange, dead letters go directly to the queue of that name.")}</small>
      <Field label={t("Other settings")} name="others" value={linesOf(others)} rows={2} placeholder={t("name=value, one per line")} />
    </>
  );
}

export function settingsOf(fields: FormData): Fields {
  const settings = parseTypedLines(textOf(fields, "others"));
  for (const name of Object.keys(SETTINGS)) {
    const text = textOf(fields, name);
    if (text !== "") {
      settings[name] = NUMBERS.has(name) ? (/^[1-9]\d*$/.test(text) ? parseExactly(text) : Number(text)) : text;
    }
  }
  if (settings["dead-letter-routing-key"] !== undefined) {
    settings["dead-letter-exchange"] ??= "";
  }
  return settings;
}

/** Converts policy settings to queue arguments. */
export function argumentsOf(settings: Fields): Fields {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name.startsWith("x-") ? name : "x-" + name, value]));
}

/**
 * Returns the text of a text area with the line endings of its original, which the browser has changed to LF.
 * An unchanged line keeps its ending, and any other gets that of the line before it.
 */
export function editedTextOf(fields: FormData, name: string, original: string): string {
  const parts = original.split(/(\r\n?|\n)/);
  // The endings of each distinct line, the last first.
  const endings = new Map<string, string[]>();
  for (let at = parts.length - 3; at >= 0; at -= 2) {
    const known = endings.get(parts[at]!) ?? [];
    known.push(parts[at + 1]!);
    endings.set(parts[at]!, known);
  }
  let ending = parts[1] ?? "\n";
  const lines = textOf(fields, name).split("\n");
  return lines.map((line, at) => (at === lines.length - 1 ? line : line + (ending = endings.get(line)?.pop() ?? ending))).join("");
}
