/** The keys and leases of etcd and Consul. Clients choose keys and values, so render them only with `Text`. */
import { call, name } from "./call";
import type * as schema from "./schema";

export type KvStore = "etcd" | "consul";

const PAGE_SIZE = 50;

function keyPath(store: KvStore, key: string): string {
  return `kv/keys/${name(key)}?store=${store}`;
}

function ifUnchanged({ modRevision }: schema.KvKey): Record<string, string> {
  return { "If-Match": `"${modRevision.toString(16).padStart(16, "0")}"` };
}

export const kvApi = {
  keys: (store: KvStore, cursor: string, prefix: string) =>
    call<schema.KvKeys>("GET", `kv/keys?store=${store}&pageSize=${PAGE_SIZE}&cursor=${name(cursor)}&prefix=${name(prefix)}`),
  keyCount: async (store: KvStore) => (await call<schema.KvKeys>("GET", `kv/keys?store=${store}&pageSize=1`)).total,
  key: (store: KvStore, key: string) => call<schema.KvKey>("GET", keyPath(store, key)),
  create: (store: KvStore, key: string, value: string) => call("PUT", keyPath(store, key), { value }, { "If-None-Match": "*" }),
  update: (store: KvStore, old: schema.KvKey, value: string) => call("PUT", keyPath(store, old.key), { value }, ifUnchanged(old)),
  remove: (store: KvStore, old: schema.KvKey) => call("DELETE", keyPath(store, old.key), undefined, ifUnchanged(old)),
  leases: (store: KvStore, cursor: string) => call<schema.KvLeases>("GET", `kv/leases?store=${store}&pageSize=${PAGE_SIZE}&cursor=${name(cursor)}`),
  revoke: (store: KvStore, id: string) => call("DELETE", `kv/leases/${id}?store=${store}`),
};
