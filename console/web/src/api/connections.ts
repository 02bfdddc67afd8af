/** Messaging connections, channels and consumers. */
import { verbatim } from "../i18n";
import { type Page, type ListQuery, call, name, listQuery } from "./call";
import { vhostPath } from "./messaging";
import type * as schema from "./schema";

export type Connection = schema.Connection;
export type Channel = schema.ChannelDetails;
export type ConnectionDetails = schema.ConnectionDetails;
export type Consumer = schema.Consumer;

const CLOSE_REASON = verbatim("closed by an operator through the console");

export const connectionsApi = {
  connections: (query: ListQuery) => call<Required<schema.ConnectionList>>("GET", "messaging/connections?" + listQuery(query)),
  connection: (id: string) => call<ConnectionDetails>("GET", "messaging/connections/" + name(id)),
  closeConnection: (id: string) => call<unknown>("DELETE", `messaging/connections/${name(id)}?reason=${name(CLOSE_REASON)}`),
  closeChannel: (id: string, channel: number) =>
    call<unknown>("DELETE", `messaging/connections/${name(id)}/channels/${channel}?reason=${name(CLOSE_REASON)}`),
  consumers: (vhost: string, queue: string, query: ListQuery) =>
    call<Page<Consumer>>("GET", `${vhostPath(vhost, "consumers")}&queue=${name(queue)}&${listQuery(query)}`),
};
