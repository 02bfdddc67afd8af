/** Znodes, sessions and locks. */
import { type Page, call, items, name } from "./call";
import type * as schema from "./schema";

export type ZnodeSummary = schema.ZnodeSummary;
export type Znode = schema.Znode;
export type ClientSession = schema.ClientSession;
export type ClientSessionDetails = schema.ClientSessionDetails;
export type LockHolder = schema.LockHolder;
export type Lock = schema.Lock;

/** The number of child znodes per page. */
export const ZNODE_PAGE_SIZE = 100;

export const coordinationApi = {
  /** @param after lists the children after this name, or from the start if it is empty */
  znode: (path: string, after: string) =>
    call<Znode>("GET", `coordination/znodes?path=${name(path)}&after=${name(after)}&limit=${ZNODE_PAGE_SIZE}`),
  clientSessions: () => call<Pick<Page<ClientSession>, "items" | "total">>("GET", "coordination/sessions?limit=1000"),
  clientSession: (id: string) => call<ClientSessionDetails>("GET", "coordination/sessions/" + name(id)),
  locks: () => items<Lock>("coordination/locks"),
};
