import { useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisElement, RedisKey } from "../api/schema";
import type { Column } from "../data-table";
import { Dialog } from "../dialog";
import { ago, bytes, count } from "../format";
import { indented } from "../json";
import { live } from "../live";
import { Facts, ResourceHeading } from "../page-parts";
import { usePolled } from "../polling";
import { Payload, Text } from "../text";
import { CursorTable } from "../cursor-table";

const POLL_INTERVAL_MS = 2_000;
const SHOWN_CHARACTERS = 64_000;
const LABELS: Partial<Record<RedisKey["type"], string>> = { hash: "Field", list: "Index", zset: "Score", stream: "Id" };

const VALUE: Column<RedisElement> = {
  title: "Value",
  kind: "name",
  cell: ({ value, truncated }) => <><Text value={value} max={SHOWN_CHARACTERS} />{truncated && <span class="tag">truncated</span>}</>,
};

export function ttlOf(key: RedisKey): string {
  return key.ttlMs === undefined ? "–" : ago(key.ttlMs);
}

function columnsOf(key: RedisKey): Column<RedisElement>[] {
  const title = LABELS[key.type];
  return title === undefined ? [VALUE] : [{ title, kind: "name", cell: ({ label }) => <Text value={label} /> }, VALUE];
}

export function RedisValuePage({ database, name, up }: { database: number; name: string; up: string }) {
  const [cursors, setCursors] = useState<string[]>([]);
  const [isDeleting, setDeleting] = useState(false);
  const cursor = cursors[0] ?? "0";
  const { value: page, notFound, problem } = usePolled(cursor, () => redisApi.value(database, name, cursor), 0, POLL_INTERVAL_MS);
  const string = page?.key.type === "string" ? page.items[0] : undefined;
  const remove = async () => {
    await redisApi.deleteKey(database, name);
    location.hash = up;
  };
  return (
    <>
      <ResourceHeading name={name} up={up} upLabel={`Database ${database}`}>
        {live.canWrite && !notFound && <button type="button" onClick={() => setDeleting(true)}>Delete…</button>}
      </ResourceHeading>
      {notFound || problem !== "" ? (
        <p class="panel notice">{problem || "The key does not exist. It may have expired."}</p>
      ) : page && (
        <>
          <Facts tiles values={{ Type: page.key.type, Length: count(page.length), "Expires in": ttlOf(page.key), Memory: bytes(page.key.bytes) }} />
          <h2>{string?.truncated ? "Start of the value" : "Value"}</h2>
          {string ? (
            <Payload value={indented(string.value) ?? string.value} max={SHOWN_CHARACTERS} />
          ) : (
            <CursorTable page={page} columns={columnsOf(page.key)} empty="No elements." cursors={cursors} setCursors={setCursors} />
          )}
        </>
      )}
      {isDeleting && (
        <Dialog title="Delete the key" action="Delete" danger run={remove} close={() => setDeleting(false)}>
          <p>This cannot be undone. If <Text value={name} /> is a lock, another client can take it while its holder still works.</p>
        </Dialog>
      )}
    </>
  );
}
