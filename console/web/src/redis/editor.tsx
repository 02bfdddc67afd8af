import { useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisEdit, RedisElement, RedisKey } from "../api/schema";
import { unchanged } from "../api/errors";
import { Dialog } from "../dialog";
import { Choice, Field, textOf } from "../forms";
import { linkWithParams } from "../hash-router";
import { t } from "../i18n";
import { Text } from "../text";

type KeyType = RedisKey["type"];

const MAX_DATABASE = 15;
const TYPES: KeyType[] = ["string", "hash", "list", "set", "zset", "stream"];
const LABELS: Partial<Record<KeyType, string>> = { hash: t("Field"), zset: t("Score"), stream: t("Field") };

/** An open dialog. It keeps what the user saw, whatever later polls return, so that a concurrent change is a conflict. */
export type KeyAction = { of: RedisKey } & ({ operation: "add" | "expire" } | { operation: "replace" | "remove"; element: RedisElement });

/** Links omit empty parameters, so the empty key has its own. */
export function keyLink(database: number, name: string, search = ""): string {
  return linkWithParams({ key: name, unnamed: name === "" ? "true" : "", search }, "redis", String(database));
}

/** Unescapes line feeds. Other control characters stay escaped, because a text area would change or hide them. */
export function withLineFeeds(value: string): string {
  return value.replaceAll("\\x0a", "\n");
}

function ElementFields({ type, element }: { type: KeyType; element?: RedisElement }) {
  const label = LABELS[type];
  return (
    <>
      {label !== undefined && <Field label={label} name="label" value={element?.label} required={type === "zset"} />}
      <Field label={t("Value")} name="value" rows={8} value={withLineFeeds(element?.value ?? "")} note={t("UTF-8 text, in which \\xNN stands for one byte.")} />
    </>
  );
}

function TtlField({ ttlMs }: { ttlMs?: number }) {
  return <Field label={t("TTL (seconds)")} name="ttl" type="number" min={1} value={ttlMs && Math.ceil(ttlMs / 1000)} note={t("Leave empty for a key that does not expire.")} />;
}

function newFields(fields: FormData): Partial<RedisEdit> {
  const optional = (name: string) => (fields.has(name) ? textOf(fields, name) : undefined);
  return { label: optional("label"), value: optional("value"), ttlMs: Number(textOf(fields, "ttl")) * 1000 || undefined };
}

function oldFields(type: KeyType, { label, value }: RedisElement): Partial<RedisEdit> {
  return { oldLabel: type === "string" || type === "set" ? undefined : label, oldValue: type === "stream" ? undefined : value };
}

export function NewKeyDialog({ database, close }: { database: number; close: () => void }) {
  const [type, setType] = useState<KeyType>("string");
  const create = async (fields: FormData) => {
    const [number, name] = [Number(textOf(fields, "database")), textOf(fields, "name")];
    await redisApi.edit(number, name, { operation: "create", type, ...newFields(fields) });
    location.hash = keyLink(number, name);
  };
  return (
    <Dialog title={t("New key")} action={t("Create")} run={create} close={close}>
      <Field label={t("Name")} name="name" required />
      <div class="pairs">
        <Choice label={t("Type")} name="type" value={type} choices={Object.fromEntries(TYPES.map((each) => [each, each]))} onChoice={(chosen) => setType(chosen as KeyType)} />
        <Field label={t("Database")} name="database" type="number" min={0} max={MAX_DATABASE} value={database} required />
      </div>
      <ElementFields type={type} />
      <TtlField />
    </Dialog>
  );
}

export function EditDialog({ database, name, action, close }: { database: number; name: string; action: KeyAction; close: () => void }) {
  const { type, ttlMs, expiresAtMs } = action.of;
  const save = (expected: Partial<RedisEdit>) => async (fields: FormData) => {
    const edit = newFields(fields);
    if (action.operation === "replace" && edit.value === withLineFeeds(action.element.value) && (edit.label ?? action.element.label) === action.element.label) {
      throw unchanged();
    }
    await redisApi.edit(database, name, { operation: action.operation, type, ...expected, ...edit });
  };
  switch (action.operation) {
    case "add":
      return (
        <Dialog title={t("Add an element")} action={t("Add")} run={save({})} close={close}>
          <ElementFields type={type} />
        </Dialog>
      );
    case "replace":
      return (
        <Dialog title={t("Edit the value")} action={t("Save")} run={save(oldFields(type, action.element))} close={close}>
          <ElementFields type={type} element={action.element} />
          <p class="faint">{t("Saves only if the value is unchanged since you opened this dialog. The key keeps its TTL.")}</p>
        </Dialog>
      );
    case "remove":
      return (
        <Dialog title={t("Remove the element")} action={t("Remove")} danger run={save(oldFields(type, action.element))} close={close}>
          <p><Text value={[action.element.label, action.element.value].filter(Boolean).join(": ")} max={200} /></p>
          {type !== "stream" && <p class="faint">{t("Removing the last element deletes the key.")}</p>}
        </Dialog>
      );
    case "expire":
      return (
        <Dialog title={t("Change the TTL")} action={t("Save")} run={save({ oldExpiresAtMs: expiresAtMs })} close={close}>
          <TtlField ttlMs={ttlMs} />
        </Dialog>
      );
  }
}
