/** The databases and keys of the Redis keyspace. */
import { call, name } from "./call";
import type { RedisEdit, RedisKeys, RedisReply, RedisStatus, RedisValue } from "./schema";

const PAGE_SIZE = 100;
/** Bounds one search. The user continues it from the returned cursor. */
const MAX_SCAN_REQUESTS = 100;

const keyPath = (database: number, key: string) => `redis/databases/${database}/key?name=${name(key)}`;

/** Scans until it has a page of matches. The steps grow while matches are rare. */
async function keys(database: number, pattern: string, cursor: string): Promise<RedisKeys> {
  let found: RedisKeys = { items: [], cursor };
  for (let step = 0; step < MAX_SCAN_REQUESTS && found.cursor !== undefined && found.items.length < PAGE_SIZE; step++) {
    const count = Math.min(1_000, PAGE_SIZE * 2 ** step);
    const next: RedisKeys = await call("GET", `redis/databases/${database}/keys?match=${name(pattern)}&count=${count}&cursor=${found.cursor}`);
    found = { ...next, items: [...found.items, ...next.items] };
  }
  found.items.sort((a, b) => a.name.localeCompare(b.name));
  return found;
}

export const redisApi = {
  status: () => call<RedisStatus>("GET", "redis"),
  setMemoryLimit: (maxBytes: number) => call<unknown>("PUT", "redis/memory", { maxBytes }),
  setEviction: (database: number, eviction: string) => call<unknown>("PUT", `redis/databases/${database}`, { eviction }),
  keys,
  value: (database: number, key: string, cursor: string) => call<RedisValue>("GET", `${keyPath(database, key)}&cursor=${cursor}`),
  edit: (database: number, key: string, edit: RedisEdit) => call<void>("POST", keyPath(database, key), edit),
  command: (database: number, words: string[]) => call<RedisReply>("POST", `redis/databases/${database}/command`, { arguments: words }),
  deleteKey: (database: number, key: string) => call<unknown>("DELETE", keyPath(database, key)),
};
