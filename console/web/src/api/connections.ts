/** Messaging connections, channels and consumers. */
import { type Fields, type Page, type ListQuery, call, name, listQuery } from "./call";
import { vhostPath } from "./messaging";

export interface Connection {
  id: string;
  /** Empty for the node that served the request. */
  node: string;
  name: string;
  client: string;
  user: string;
  vhost: string;
  protocol: string;
  tls: boolean;
  state: string;
  connectedAtMs: number;
  channels: number;
  bytesIn: number;
  bytesOut: number;
  bytesInRate: number;
  bytesOutRate: number;
}

export interface Channel {
  number: number;
  state: string;
  confirm: boolean;
  transactional: boolean;
  prefetch: number;
  globalPrefetch: number;
  unacked: number;
  unconfirmed: number;
  published: number;
  delivered: number;
  acked: number;
  consumerItems: Consumer[];
}

export interface ConnectionDetails extends Connection {
  clientProperties: Fields;
  authMechanism: string;
  channelMax: number;
  frameMax: number;
  heartbeatSeconds: number;
  channelItems: Channel[];
}

export interface Consumer {
  tag: string;
  queue: string;
  vhost: string;
  connection: string;
  connectionName: string;
  client: string;
  user: string;
  channel: number;
  channelUnacked: number;
  autoAck: boolean;
  exclusive: boolean;
  prefetch: number;
  active: boolean;
  /** For a stream consumer: the next offset to deliver, and the number of undelivered messages. */
  nextOffset?: number;
  lag?: number;
}

const CLOSE_REASON = "closed by an operator through the console";

export const connectionsApi = {
  connections: (query: ListQuery) => call<Page<Connection>>("GET", "messaging/connections?" + listQuery(query)),
  connection: (id: string) => call<ConnectionDetails>("GET", "messaging/connections/" + name(id)),
  closeConnection: (id: string) => call<unknown>("DELETE", `messaging/connections/${name(id)}?reason=${name(CLOSE_REASON)}`),
  closeChannel: (id: string, channel: number) =>
    call<unknown>("DELETE", `messaging/connections/${name(id)}/channels/${channel}?reason=${name(CLOSE_REASON)}`),
  consumers: (vhost: string, queue: string, query: ListQuery) =>
    call<Page<Consumer>>("GET", `${vhostPath(vhost, "consumers")}&queue=${name(queue)}&${listQuery(query)}`),
};
