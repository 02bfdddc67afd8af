/** Virtual hosts and their resources. */
import { type Done, type Fields, type Page, type Part, call, items, name, part } from "./call";

/** Clients choose names, keys, tags, headers and payloads, so render them only with `Text`. */
export interface Vhost {
  name: string;
  description: string;
  defaultQueueType: string;
  queues: number;
  exchanges: number;
}

export interface Policy {
  vhost: string;
  name: string;
  pattern: string;
  applyTo: string;
  priority: number;
  definition: Fields;
  /** An operator policy caps the values that other policies and arguments set. */
  operator: boolean;
}

export interface Permission {
  user: string;
  vhost: string;
  configure: string;
  write: string;
  read: string;
}

export interface Limit {
  vhost?: string;
  user?: string;
  limit: string;
  most: number;
}

/** The result of importing a definitions file. */
export interface Loaded {
  items: number;
  leftOut: string[];
  refused: string[];
}

export interface Queue {
  vhost: string;
  name: string;
  type: string;
  durable: boolean;
  autoDelete: boolean;
  exclusive: boolean;
  /** `running`, or `down`, in which case the stats are the last known values. */
  state: string;
  /**
   * In a cluster: the leader (null while there is none), the nodes with a replica, and those of
   * them that are reachable.
   */
  leader?: string | null;
  members?: string[];
  online?: string[];
  ready: number;
  unacked: number;
  bytes: number;
  consumers: number;
  published: number;
  delivered: number;
  acked: number;
  redelivered: number;
  /** Messages dropped as duplicates, by their publisher's sequence number. */
  duplicates: number;
  /** For a stream: the offset of the next message. */
  endOffset?: number;
  publishRate: number;
  deliverRate: number;
  ackRate: number;
  policy: string;
  operatorPolicy: string;
  arguments: Fields;
  settings?: Fields;
}

export interface Exchange {
  vhost: string;
  name: string;
  type: string;
  durable: boolean;
  autoDelete: boolean;
  internal: boolean;
  alternate: string;
  policy: string;
  arguments: Fields;
}

export interface Binding {
  source: string;
  destination: string;
  toExchange: boolean;
  routingKey: string;
  arguments: Fields;
}

export interface QueuedMessage {
  /** The position in the queue, starting at 1. */
  position: number;
  exchange: string;
  routingKey: string;
  redelivered: boolean;
  returns: number;
  bytes: number;
  headers?: Fields;
  payload: string;
  encoding: "text" | "base64";
  truncated: boolean;
  [property: string]: unknown;
}

export interface NewMessage {
  exchange: string;
  routingKey: string;
  payload: string;
  contentType?: string;
  headers?: Fields;
  persistent: boolean;
}

export interface Moved {
  moved: number;
  ready: number;
  stopped: string;
}

/** Builds a messaging API path that is scoped to a virtual host. */
export function within(vhost: string, path: string, ...names: string[]): string {
  return "messaging/" + [path, ...names.map(name)].join("/") + "?vhost=" + name(vhost);
}

export const messagingApi = {
  vhosts: () => items<Vhost>("messaging/vhosts"),
  putVhost: (vhost: string, description: string, defaultQueueType?: string) =>
    call<Done>("PUT", "messaging/vhosts/" + name(vhost), { description, defaultQueueType }),
  deleteVhost: (vhost: string) => call<Done>("DELETE", "messaging/vhosts/" + name(vhost)),
  vhostLimits: () => items<Limit>("messaging/vhost-limits"),
  putVhostLimit: (vhost: string, limit: string, most: number) =>
    call<Done>("PUT", `messaging/vhost-limits/${name(vhost)}/${limit}`, { most }),
  deleteVhostLimit: (vhost: string, limit: string) => call<Done>("DELETE", `messaging/vhost-limits/${name(vhost)}/${limit}`),
  policies: (vhost: string) => items<Policy>(within(vhost, "policies")),
  putPolicy: (vhost: string, policy: string, body: Omit<Policy, "vhost" | "name">) =>
    call<Done>("PUT", within(vhost, "policies", policy), body),
  deletePolicy: (vhost: string, policy: string, operator: boolean) =>
    call<Done>("DELETE", `${within(vhost, "policies", policy)}&operator=${operator}`),
  permissions: () => items<Permission>("messaging/permissions"),
  putPermission: ({ vhost, user, ...rights }: Permission) => call<Done>("PUT", within(vhost, "permissions", user), rights),
  deletePermission: ({ vhost, user }: Permission) => call<Done>("DELETE", within(vhost, "permissions", user)),
  definitions: () => call<Fields>("GET", "messaging/definitions"),
  loadDefinitions: (file: File) => call<Loaded>("POST", "messaging/definitions", file),
  queues: (vhost: string, wanted: Part) => call<Page<Queue>>("GET", within(vhost, "queues") + "&" + part(wanted)),
  queue: (vhost: string, queue: string) => call<Queue>("GET", within(vhost, "queues", queue)),
  createQueue: (vhost: string, queue: string, body: Fields) => call<Done>("PUT", within(vhost, "queues", queue), body),
  deleteQueue: (vhost: string, queue: string) => call<unknown>("DELETE", within(vhost, "queues", queue)),
  purgeQueue: (vhost: string, queue: string) =>
    call<{ messages: number }>("POST", `messaging/queues/${name(queue)}/purge?vhost=${name(vhost)}`),
  /** @param find the text to search for, or empty to match every message */
  peek: (vhost: string, queue: string, count: number, bodyBytes: number, find = "") =>
    call<{ items: QueuedMessage[]; looked: number }>(
      "GET",
      `messaging/queues/${name(queue)}/messages?vhost=${name(vhost)}&count=${count}&bodyBytes=${bodyBytes}&find=${name(find)}`,
    ),
  move: (vhost: string, queue: string, target: string, limit: number) =>
    call<Moved>("POST", `messaging/queues/${name(queue)}/move?vhost=${name(vhost)}`, { target, limit }),
  publish: (vhost: string, message: NewMessage) => call<{ queues: number }>("POST", within(vhost, "publish"), message),
  exchanges: (vhost: string, wanted: Part) => call<Page<Exchange>>("GET", within(vhost, "exchanges") + "&" + part(wanted)),
  exchange: (vhost: string, exchange: string) => call<Exchange>("GET", within(vhost, "exchanges", exchange)),
  createExchange: (vhost: string, exchange: string, body: Fields) => call<Done>("PUT", within(vhost, "exchanges", exchange), body),
  deleteExchange: (vhost: string, exchange: string) => call<unknown>("DELETE", within(vhost, "exchanges", exchange)),
  bind: (vhost: string, binding: Omit<Binding, "vhost">) => call<Done>("POST", within(vhost, "bindings"), binding),
  unbind: (vhost: string, { source, destination, toExchange, routingKey, arguments: table }: Binding) =>
    call<Done>("POST", within(vhost, "bindings/remove"), { source, destination, toExchange, routingKey, arguments: table }),
  bindings: (vhost: string, wanted: Part) => call<Page<Binding>>("GET", within(vhost, "bindings") + "&" + part(wanted)),
  bindingsFrom: (vhost: string, source: string, wanted: Part) =>
    call<Page<Binding>>("GET", `${within(vhost, "bindings")}&source=${name(source)}&${part(wanted)}`),
  bindingsTo: (vhost: string, destination: string, toExchange: boolean, wanted: Part) =>
    call<Page<Binding>>(
      "GET",
      `${within(vhost, "bindings")}&destination=${name(destination)}&toExchange=${toExchange}&${part(wanted)}`,
    ),
};
