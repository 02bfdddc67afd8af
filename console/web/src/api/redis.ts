/** The databases and keys of the Redis keyspace. */
import { call, name, readWhole, requireUnchanged } from "./call";
import { scan } from "./scan";
import type { RedisDatabase, RedisEdit, RedisKeys, RedisReply, RedisStatus, RedisValue } from "./schema";

const PAGE_SIZE = 100;
const MAX_SCAN_COUNT = 1_000;

const keyPath = (database: number, key: string) => `redis/databases/${database}/key?name=${name(key)}`;

/** A search with `*` or `?` is a pattern, and any other is a part of a name. The node decodes `\xNN` before it matches. */
function patternOf(search: string): string {
  return /[*?]/.test(search) ? search : `*${search.replace(/\\x5c|\\(?!x[\da-f]{2})/gi, "\\x5c\\x5c").replace(/\[|\\x(2a|3f|5b)/gi, "\\x5c$&")}*`;
}

/** The steps grow while matches are rare. */
async function keys(database: number, search: string, from: string): Promise<RedisKeys> {
  const path = `redis/databases/${database}/keys`;
  const exact = search !== "" && from === "0" ? (await call<RedisKeys>("GET", `${path}?name=${name(search)}`)).items : [];
  const read = async (cursor: string, step: number) => {
    const next = await call<RedisKeys>("GET", `${path}?match=${name(patternOf(search))}&count=${Math.min(MAX_SCAN_COUNT, PAGE_SIZE * 2 ** step)}&cursor=${cursor}`);
    return { ...next, items: next.items.filter((each) => search === "" || each.name !== (exact[0]?.name ?? search)) };
  };
  const found = await scan(read, from, exact);
  return { ...found, items: [...exact, ...found.items.slice(exact.length).sort((a, b) => a.name.localeCompare(b.name))] };
}

const status = () => call<RedisStatus>("GET", "redis");

export const redisApi = {
  status,
  setMemoryLimit: async (seen: RedisStatus, maxBytes: number) => {
    requireUnchanged(seen.automaticLimit ? { automaticLimit: true } : { maxBytes: seen.maxBytes }, await status());
    await call("PUT", "redis/memory", { maxBytes });
  },
  setEviction: async (seen: RedisDatabase, eviction: string) => {
    requireUnchanged({ eviction: seen.eviction }, (await status()).databases[seen.number]);
    await call("PUT", `redis/databases/${seen.number}`, { eviction });
  },
  keys,
  value: (database: number, key: string, cursor: string) => call<RedisValue>("GET", `${keyPath(database, key)}&cursor=${cursor}`),
  wholeValue: (database: number, key: string, cursor: string) => readWhole<RedisValue>(`${keyPath(database, key)}&cursor=${cursor}&whole=true`),
  edit: (database: number, key: string, edit: RedisEdit) => call<void>("POST", keyPath(database, key), edit),
  command: (database: number, words: string[]) => call<RedisReply>("POST", `redis/databases/${database}/command`, { arguments: words }),
  deleteKey: (database: number, key: string) => call<unknown>("DELETE", keyPath(database, key)),
};
