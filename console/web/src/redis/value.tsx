import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisElement, RedisKey } from "../api/schema";
import type { Column } from "../data-table";
import { Dialog, InputError } from "../dialog";
import { DownloadButton } from "../download-button";
import { ago, bytes, count } from "../format";
import { t, tx } from "../i18n";
import { indented } from "../json";
import { live } from "../live";
import { Facts, ResourceHeading } from "../page-parts";
import { usePolled } from "../polling";
import { Payload, Text } from "../text";
import { CursorTable } from "../cursor-table";
import { EditDialog, type KeyAction, withLineFeeds } from "./editor";

const POLL_INTERVAL_MS = 2_000;
const SHOWN_CHARACTERS = 64_000;
const LABELS: Partial<Record<RedisKey["type"], string>> = { hash: t("Field"), list: t("Index"), zset: t("Score"), stream: t("Id") };

/** Reverses the `\xNN` notation of the admin API. */
function toBlob(value: string): Blob {
  return new Blob(value.split(/\\x([\da-f]{2})/i).map((part, at) => (at % 2 === 0 ? part : Uint8Array.of(parseInt(part, 16)))));
}

export function ttlOf(key: RedisKey): string {
  return key.ttlMs === undefined ? "–" : ago(key.ttlMs);
}

function columnsOf(key: RedisKey, download: (element: RedisElement) => ComponentChildren): Column<RedisElement>[] {
  const title = LABELS[key.type];
  const value: Column<RedisElement> = {
    title: t("Value"),
    kind: "name",
    cell: (element) => <><Text value={element.value} max={SHOWN_CHARACTERS} />{element.truncated && <><span class="tag">{t("truncated")}</span> {download(element)}</>}</>,
  };
  return title === undefined ? [value] : [{ title, kind: "name", cell: ({ label }) => <Text value={label} /> }, value];
}

function actionColumns(key: RedisKey, open: (action: KeyAction) => void): Column<RedisElement>[] {
  return live.canWrite ? [{ title: "", cell: (element) => <div class="buttons"><ElementButtons of={key} element={element} open={open} /></div> }] : [];
}

function ElementButtons({ of, element, open }: { of: RedisKey; element: RedisElement; open: (action: KeyAction) => void }) {
  // An entry of a stream is removed by its id alone.
  const guard = element.truncated && of.type !== "stream" ? { disabled: true, title: t("The value is too large to change here. Use a Redis client.") } : {};
  return (
    <>
      {of.type !== "stream" && <button type="button" {...guard} onClick={() => open({ operation: "replace", of, element })}>{t("Edit…")}</button>}
      {of.type !== "string" && <button type="button" class="danger" {...guard} onClick={() => open({ operation: "remove", of, element })}>{t("Remove…")}</button>}
    </>
  );
}

export function RedisValuePage({ database, name, up }: { database: number; name: string; up: string }) {
  const [cursors, setCursors] = useState<string[]>([]);
  const [isDeleting, setDeleting] = useState(false);
  const [action, setAction] = useState<KeyAction | null>(null);
  const [epoch, setEpoch] = useState(0);
  const cursor = cursors[0] ?? "0";
  const { value: page, notFound, problem } = usePolled(cursor, () => redisApi.value(database, name, cursor), epoch, POLL_INTERVAL_MS);
  const string = page?.key.type === "string" ? page.items[0] : undefined;
  const close = () => {
    setAction(null);
    setEpoch(epoch + 1);
  };
  const loadWhole = async (start: RedisElement) => {
    const matches = (await redisApi.wholeValue(database, name, cursor)).items.filter((each) => each.label === start.label && (page?.key.type === "string" || each.value.startsWith(start.value)));
    if (matches.length !== 1 || matches[0]!.truncated) {
      throw new InputError(t("The value has changed, or is too large to load whole. Use a client."));
    }
    return toBlob(matches[0]!.value);
  };
  const download = (element: RedisElement) => <DownloadButton name="value.bin" load={() => loadWhole(element)} />;
  const remove = async () => {
    await redisApi.deleteKey(database, name);
    location.hash = up;
  };
  return (
    <>
      <ResourceHeading name={name} up={up} upLabel={t("Database {database}", { database })}>
        {live.canWrite && !notFound && page && (
          <>
            {string ? <ElementButtons of={page.key} element={string} open={setAction} /> : <button type="button" onClick={() => setAction({ operation: "add", of: page.key })}>{t("Add…")}</button>}
            <button type="button" onClick={() => setAction({ operation: "expire", of: page.key })}>{t("Change TTL…")}</button>
            <button type="button" class="danger" onClick={() => setDeleting(true)}>{t("Delete…")}</button>
          </>
        )}
      </ResourceHeading>
      {notFound || problem !== "" ? (
        <p class="panel notice">{problem || t("The key does not exist. It may have expired.")}</p>
      ) : page && (
        <>
          <Facts tiles values={{ [t("Type")]: page.key.type, [t("Length")]: count(page.length), [t("Expires in")]: ttlOf(page.key), [t("Memory")]: bytes(page.key.bytes) }} />
          <div class="title">
            <h2>{string?.truncated ? t("Start of the value") : t("Value")}</h2>
            {string && download(string)}
          </div>
          {string ? (
            <Payload value={indented(withLineFeeds(string.value)) ?? withLineFeeds(string.value)} max={SHOWN_CHARACTERS} />
          ) : (
            <CursorTable page={page} columns={[...columnsOf(page.key, download), ...actionColumns(page.key, setAction)]} empty={t("No elements.")} cursors={cursors} setCursors={setCursors} />
          )}
        </>
      )}
      {action !== null && <EditDialog database={database} name={name} action={action} close={close} />}
      {isDeleting && (
        <Dialog title={t("Delete the key")} action={t("Delete")} danger run={remove} close={() => setDeleting(false)}>
          <p>{tx("This cannot be undone. If {name} is a lock, another client can take it while its holder still works.", { name: <Text value={name} /> })}</p>
        </Dialog>
      )}
    </>
  );
}
