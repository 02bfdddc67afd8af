/** Znodes, sessions, locks, counters and caches. */
import { type ListQuery, type Page, CREATE_ONLY, call, listQuery, name } from "./call";
import type * as schema from "./schema";

export type ZnodeSummary = schema.ZnodeSummary;
export type Znode = schema.Znode;
export type ClientSession = schema.ClientSession;
export type ClientSessionDetails = schema.ClientSessionDetails;
export type LockHolder = schema.LockHolder;
export type Lock = schema.Lock;
export type CacheKey = schema.CacheKey;
export type ZnodeData = { text: string } | { base64: string };

/** The number of child znodes per page. */
export const ZNODE_PAGE_SIZE = 100;

export const coordinationApi = {
  /** @param after lists the children after this name, or from the start if it is empty */
  znode: (path: string, after: string) =>
    call<Znode>("GET", `coordination/znodes?path=${name(path)}&after=${name(after)}&limit=${ZNODE_PAGE_SIZE}`),
  createZnode: (path: string, data: ZnodeData) => call<unknown>("PUT", "coordination/znodes?path=" + name(path), { ...data, parents: true }, CREATE_ONLY),
  setZnode: ({ path, version, czxid }: Znode, data: ZnodeData) => call<unknown>("PUT", "coordination/znodes?path=" + name(path), { ...data, version, czxid }),
  deleteZnode: ({ path, version, czxid }: Znode, all: boolean) => call<unknown>("DELETE", `coordination/znodes?path=${name(path)}&version=${version}&czxid=${czxid}&all=${all}`),
  clientSessions: () => call<Pick<Page<ClientSession>, "items" | "total">>("GET", "coordination/sessions?limit=1000"),
  clientSession: (id: string) => call<ClientSessionDetails>("GET", "coordination/sessions/" + name(id)),
  locks: (query: ListQuery) => call<Page<Lock>>("GET", "coordination/locks?" + listQuery(query)),
  counters: (query: ListQuery) => call<Page<schema.Counter>>("GET", "coordination/counters?" + listQuery(query)),
  caches: (query: ListQuery) => call<Page<schema.Cache>>("GET", "coordination/caches?" + listQuery(query)),
  cacheKeys: (cache: string, query: ListQuery) => call<Page<CacheKey>>("GET", `coordination/caches/${name(cache)}?${listQuery(query)}`),
  cachedValue: (cache: string, key: string) => call<schema.CachedValue>("GET", `coordination/caches/${name(cache)}/${name(key)}`),
  removeCacheKey: (cache: string, key: string) => call<unknown>("DELETE", `coordination/caches/${name(cache)}/${name(key)}`),
};
