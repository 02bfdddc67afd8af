/**
 * Virtual hosts and their resources. Clients choose names, keys, tags, headers and payloads, so render them only with
 * `Text`.
 */
import { type WriteResult, type Fields, type Page, type ListQuery, call, items, name, listQuery, put, readWhole } from "./call";
import type * as schema from "./schema";

export type Vhost = schema.VhostSummary;
export type Policy = schema.PolicySummary;
export type Permission = schema.PermissionSummary;
export type Limit = schema.VhostLimit;
export type ImportResult = schema.ImportedDefinitions;
export type Queue = schema.Queue;
export type QueuePage = schema.QueueList & Page<Queue>;
export type Exchange = schema.ExchangeSummary;
export type Binding = schema.BindingSummary;
/** A peeked message, which always has a position. */
export type QueuedMessage = schema.QueuedMessage & { position: number };
export type NewMessage = schema.Message;
export type MoveResult = schema.Moved;

const MAX_BODY_BYTES = 16 << 20;

/** Builds a messaging API path that is scoped to a virtual host. */
export function vhostPath(vhost: string, path: string, ...names: string[]): string {
  return "messaging/" + [path, ...names.map(name)].join("/") + "?vhost=" + name(vhost);
}

export const messagingApi = {
  vhosts: () => items<Vhost>("messaging/vhosts"),
  /** @param seen null to create it */
  putVhost: (vhost: string, seen: Vhost | null, body: Pick<Vhost, "description"> & Partial<Pick<Vhost, "defaultQueueType">>) =>
    put<WriteResult>("messaging/vhosts/" + name(vhost), seen && { description: seen.description, defaultQueueType: seen.defaultQueueType }, body),
  deleteVhost: (vhost: string) => call<WriteResult>("DELETE", "messaging/vhosts/" + name(vhost)),
  vhostLimits: () => items<Limit>("messaging/vhost-limits"),
  putVhostLimit: (vhost: string, limit: string, seen: number | undefined, most: number) =>
    put<WriteResult>(`messaging/vhost-limits/${name(vhost)}/${limit}`, seen === undefined ? null : { most: seen }, { most }),
  deleteVhostLimit: (vhost: string, limit: string) => call<WriteResult>("DELETE", `messaging/vhost-limits/${name(vhost)}/${limit}`),
  policies: (vhost: string) => items<Policy>(vhostPath(vhost, "policies")),
  putPolicy: (vhost: string, policy: string, seen: Partial<Policy> | null, body: Omit<Policy, "vhost" | "name">) =>
    put<WriteResult>(vhostPath(vhost, "policies", policy), seen, body, `${vhostPath(vhost, "policies", policy)}&operator=${body.operator}`),
  deletePolicy: (vhost: string, policy: string, operator: boolean) =>
    call<WriteResult>("DELETE", `${vhostPath(vhost, "policies", policy)}&operator=${operator}`),
  permissions: () => items<Permission>("messaging/permissions"),
  putPermission: (seen: Permission | null, { vhost, user, ...patterns }: Permission) => put<WriteResult>(vhostPath(vhost, "permissions", user), seen, patterns),
  deletePermission: ({ vhost, user }: Permission) => call<WriteResult>("DELETE", vhostPath(vhost, "permissions", user)),
  definitions: () => call<Fields>("GET", "messaging/definitions"),
  loadDefinitions: (file: File) => call<ImportResult>("POST", "messaging/definitions", file),
  queues: (vhost: string, query: ListQuery) => call<QueuePage>("GET", vhostPath(vhost, "queues") + "&" + listQuery(query)),
  queue: (vhost: string, queue: string) => call<Queue>("GET", vhostPath(vhost, "queues", queue)),
  createQueue: (vhost: string, queue: string, body: Fields) => call<WriteResult>("PUT", vhostPath(vhost, "queues", queue), body),
  deleteQueue: (vhost: string, queue: string) => call<unknown>("DELETE", vhostPath(vhost, "queues", queue)),
  purgeQueue: (vhost: string, queue: string) =>
    call<schema.Count>("POST", `messaging/queues/${name(queue)}/purge?vhost=${name(vhost)}`),
  /** @param find the text to search for, or empty to match every message */
  peek: (vhost: string, queue: string, count: number, bodyBytes: number, find = "") =>
    call<{ items: QueuedMessage[]; looked: number }>(
      "GET",
      `messaging/queues/${name(queue)}/messages?vhost=${name(vhost)}&count=${count}&bodyBytes=${bodyBytes}&find=${name(find)}`,
    ),
  /** Returns nothing if the message is no longer ready. */
  wholeMessage: async (vhost: string, queue: string, id: string) =>
    (await readWhole<{ items: QueuedMessage[] }>(`messaging/queues/${name(queue)}/messages?vhost=${name(vhost)}&id=${id}&bodyBytes=${MAX_BODY_BYTES}`)).items[0],
  move: (vhost: string, queue: string, body: schema.Move) => call<MoveResult>("POST", `messaging/queues/${name(queue)}/move?vhost=${name(vhost)}`, body),
  publish: (vhost: string, message: NewMessage) => call<schema.Published>("POST", vhostPath(vhost, "publish"), message),
  exchanges: (vhost: string, query: ListQuery) => call<Page<Exchange>>("GET", vhostPath(vhost, "exchanges") + "&" + listQuery(query)),
  exchange: (vhost: string, exchange: string) => call<schema.ExchangeDetails>("GET", vhostPath(vhost, "exchanges", exchange)),
  createExchange: (vhost: string, exchange: string, body: Fields) => call<WriteResult>("PUT", vhostPath(vhost, "exchanges", exchange), body),
  deleteExchange: (vhost: string, exchange: string) => call<unknown>("DELETE", vhostPath(vhost, "exchanges", exchange)),
  bind: (vhost: string, binding: Omit<Binding, "vhost">) => call<WriteResult>("POST", vhostPath(vhost, "bindings"), binding),
  unbind: (vhost: string, { source, destination, toExchange, routingKey, arguments: table }: Binding) =>
    call<WriteResult>("POST", vhostPath(vhost, "bindings/remove"), { source, destination, toExchange, routingKey, arguments: table }),
  bindings: (vhost: string, query: ListQuery) => call<Page<Binding>>("GET", vhostPath(vhost, "bindings") + "&" + listQuery(query)),
  bindingsFrom: (vhost: string, source: string, query: ListQuery) =>
    call<Page<Binding>>("GET", `${vhostPath(vhost, "bindings")}&source=${name(source)}&${listQuery(query)}`),
  bindingsTo: (vhost: string, destination: string, toExchange: boolean, query: ListQuery) =>
    call<Page<Binding>>(
      "GET",
      `${vhostPath(vhost, "bindings")}&destination=${name(destination)}&toExchange=${toExchange}&${listQuery(query)}`,
    ),
};
