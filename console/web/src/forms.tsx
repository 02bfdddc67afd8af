import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Fields } from "./api";
import { t } from "./i18n";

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
}

/** A labelled, uncontrolled input. Its value is read from the form on submit. */
export function Field({ label, name, value = "", type = "text", required = false, placeholder, min, max, step, rows = 1, suggestions, note }: FieldProps) {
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

/**
 * Parses one `name=value` per line. Integers, booleans and JSON keep their type; all other values
 * are strings.
 */
export function parseTypedLines(lines: string): Fields {
  const fields: Fields = {};
  for (const line of lines.split("\n")) {
    const at = line.indexOf("=");
    const name = (at < 0 ? line : line.slice(0, at)).trim();
    if (name !== "") {
      fields[name] = at < 0 ? "" : typed(line.slice(at + 1).trim());
    }
  }
  return fields;
}

function typed(text: string): unknown {
  if (text === "true" || text === "false") {
    return text === "true";
  }
  if (/^["[{]/.test(text)) {
    try {
      return JSON.parse(text);
    } catch {
      return text;
    }
  }
  const number = Number(text);
  return /^-?[0-9]{1,15}$/.test(text) && Number.isSafeInteger(number) ? number : text;
}

/** Formats fields so that `parseTypedLines` parses them to the same values. */
export function linesOf(fields: Fields): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${typeof value === "string" && typed(value) === value ? value : JSON.stringify(value)}`)
    .join("\n");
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
  const shown = (name: string) => (of[name] === undefined ? undefined : String(of[name]));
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
      settings[name] = NUMBERS.has(name) ? Number(text) : text;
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

/** Returns the text of a text area, or the original if it was not edited: a text area changes carriage returns. */
export function editedTextOf(fields: FormData, name: string, original: string): string {
  const text = textOf(fields, name);
  return original.replace(/\r\n?/g, "\n") === text ? original : text;
}
