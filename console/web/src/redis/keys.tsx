import { useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisKey } from "../api/schema";
import { type Column, RowLink } from "../data-table";
import { bytes, count } from "../format";
import { link, linkWithParams, setViewParams, useHashLocation } from "../hash-router";
import { t, tx } from "../i18n";
import { live, useLive } from "../live";
import { Facts, Tabs } from "../page-parts";
import { usePolled } from "../polling";
import { Search } from "../search";
import { CursorTable } from "../cursor-table";
import { CommandLine } from "./command-line";
import { keyLink, NewKeyDialog } from "./editor";
import { EvictionDialog, MemoryLimitDialog } from "./settings";
import { RedisValuePage, ttlOf } from "./value";

const POLL_INTERVAL_MS = 2_000;

/** Browses a database, or shows one key. */
export function Redis({ number }: { number: number }) {
  useLive();
  const { params } = useHashLocation();
  const [name, search] = [params.has("unnamed") ? "" : params.get("key"), params.get("search") ?? ""];
  const up = linkWithParams({ search }, "redis", String(number));
  return name === null ? <Database number={number} search={search} /> : <RedisValuePage key={number + "/" + name} database={number} name={name} up={up} />;
}

function Database({ number, search }: { number: number; search: string }) {
  const [openDialog, setOpenDialog] = useState<"" | "new" | "eviction" | "limit">("");
  const [epoch, setEpoch] = useState(0);
  const { value: status, problem } = usePolled("redis", redisApi.status, epoch, POLL_INTERVAL_MS);
  const database = status?.databases[number];
  const refresh = () => setEpoch(epoch + 1);
  const close = () => {
    setOpenDialog("");
    refresh();
  };
  const tabs = (status?.databases ?? []).filter((each) => each.keys > 0 || each.eviction !== "noeviction" || [0, number].includes(each.number));
  return (
    <>
      <div class="title">
        <h1>Redis</h1>
        {live.canWrite && (
          <div class="buttons">
            <button type="button" onClick={() => setOpenDialog("eviction")}>{t("Eviction…")}</button>
            {live.session?.namespaces.length === 0 && <button type="button" onClick={() => setOpenDialog("limit")}>{t("Memory limit…")}</button>}
          </div>
        )}
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      <Tabs titles={Object.fromEntries(tabs.map((each) => [each.number, t("Database {number}", { number: each.number })]))} current={String(number)} href={(tab) => link("redis", tab)} />
      {status && database && (
        <>
          <Facts tiles values={{ [t("Keys")]: count(database.keys), [t("With a TTL")]: count(database.expires), [t("Memory")]: bytes(database.bytes), [t("Eviction")]: database.eviction, [t("All databases")]: bytes(status.usedBytes), [t("Memory limit")]: bytes(status.maxBytes) }} />
          <CommandLine key={number} database={number} onReply={refresh} />
          <div class="title toolbar">
            <p>{tx("Search for part of a name, or with a pattern such as {code}. Case matters.", { code: <code>stock:*</code> })}</p>
            <Search label={t("Find keys")} value={search} onInput={(text) => setViewParams({ search: text }, false)} />
            <button type="button" onClick={refresh}>{t("Refresh")}</button>
            {live.canWrite && <button type="button" onClick={() => setOpenDialog("new")}>{t("New key…")}</button>}
          </div>
          {database.keys === 0 ? (
            <p class="panel notice list">{tx("No keys. Applications connect with any Redis client, and {code} copies the keys of a running Redis.", { code: <code>mainstay redis import</code> })}</p>
          ) : (
            <Keys key={number + "/" + search} database={number} search={search} epoch={epoch} />
          )}
          {openDialog === "new" && <NewKeyDialog database={number} close={close} />}
          {openDialog === "eviction" && <EvictionDialog database={database} close={close} />}
          {openDialog === "limit" && <MemoryLimitDialog status={status} close={close} />}
        </>
      )}
    </>
  );
}

function Keys({ database, search, epoch }: { database: number; search: string; epoch: number }) {
  const [cursors, setCursors] = useState<string[]>([]);
  const cursor = cursors[0] ?? "0";
  const { value: page, problem } = usePolled(cursor, () => redisApi.keys(database, search, cursor), epoch);
  const columns: Column<RedisKey>[] = [
    { title: t("Key"), kind: "name", cell: (key) => <RowLink href={keyLink(database, key.name, search)} name={key.name || '""'} /> },
    { title: t("Type"), cell: (key) => key.type },
    { title: t("Expires in"), kind: "number", cell: ttlOf },
    { title: t("Memory"), kind: "number", cell: (key) => bytes(key.bytes) },
  ];
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (page === null) {
    return <p class="panel notice list">{t("Searching…")}</p>;
  }
  return <CursorTable page={page} columns={columns} empty={t("No key matches the search.")} cursors={cursors} setCursors={setCursors} />;
}
