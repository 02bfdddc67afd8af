/** Znodes, sessions and locks. */
import { call, items, name } from "./call";

/** The number of child znodes per page. */
export const ZNODE_PAGE_SIZE = 100;

export interface ZnodeSummary {
  path: string;
  bytes: number;
  children: number;
  version: number;
  createdMs: number;
  changedMs: number;
  /** The session that owns an ephemeral znode. */
  session?: string;
  container?: boolean;
  ttlMs?: number;
}

export interface Znode extends ZnodeSummary {
  czxid: number;
  mzxid: number;
  /** The number of this node's clients that watch the znode. */
  watchers: number;
  access: { permissions: number; scheme: string; id: string }[];
  /** The data, in `base64` if it is binary. Both fields are absent if the znode has no data. */
  text?: string;
  base64?: string;
  items: ZnodeSummary[];
}

export interface ClientSession {
  id: string;
  timeoutMs: number;
  /** The number of connections since the session began. */
  connections: number;
  /** Empty if the client is connected to another node, or disconnected. */
  client: string;
}

export interface ClientSessionDetails extends ClientSession {
  znodeCount: number;
  znodes: string[];
  watchCount: number;
  watches: string[];
}

export interface LockHolder {
  holder: string;
  session: string;
  permits: number;
  token: number;
  data: string;
}

export interface Lock {
  name: string;
  of: number;
  held: LockHolder[];
  waiting: LockHolder[];
}

export const coordinationApi = {
  /** @param after lists the children after this name, or from the start if it is empty */
  znode: (path: string, after: string) =>
    call<Znode>("GET", `coordination/znodes?path=${name(path)}&after=${name(after)}&limit=${ZNODE_PAGE_SIZE}`),
  clientSessions: () => call<{ items: ClientSession[]; total: number }>("GET", "coordination/sessions?limit=1000"),
  clientSession: (id: string) => call<ClientSessionDetails>("GET", "coordination/sessions/" + name(id)),
  locks: () => items<Lock>("coordination/locks"),
};
