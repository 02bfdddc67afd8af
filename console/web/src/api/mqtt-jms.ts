/** MQTT and JMS state. Clients choose ids, topics, selectors and payloads, so render them only with `Text`. */
import { type ListQuery, type Page, call, listQuery, name } from "./call";
import { vhostPath } from "./messaging";
import type * as schema from "./schema";

const PAGE_SIZE = 50;

function cursorPath(vhost: string, path: string, cursor: string): string {
  return `${vhostPath(vhost, path)}&pageSize=${PAGE_SIZE}&cursor=${name(cursor)}`;
}

export const mqttApi = {
  sessions: (vhost: string, cursor: string, prefix: string) =>
    call<schema.MqttSessions>("GET", `${cursorPath(vhost, "mqtt/sessions", cursor)}&prefix=${name(prefix)}`),
  deleteSession: (vhost: string, clientId: string) => call("DELETE", vhostPath(vhost, "mqtt/sessions", clientId)),
  retained: (vhost: string, cursor: string, prefix: string) =>
    call<schema.RetainedMessages>("GET", `${cursorPath(vhost, "mqtt/retained", cursor)}&prefix=${name(prefix)}`),
  deleteRetained: (vhost: string, topic: string) => call("DELETE", vhostPath(vhost, "mqtt/retained", topic)),
};

export const jmsApi = {
  subscriptions: (vhost: string, query: ListQuery) =>
    call<Page<schema.DurableSubscription>>("GET", `${vhostPath(vhost, "jms/subscriptions")}&${listQuery(query)}`),
  deleteSubscription: (vhost: string, subscription: schema.DurableSubscription) =>
    call("DELETE", `${vhostPath(vhost, "jms/subscriptions", subscription.name)}&clientId=${name(subscription.clientId)}`),
  scheduled: (vhost: string, cursor: string) => call<schema.ScheduledMessages>("GET", cursorPath(vhost, "jms/scheduled", cursor)),
  deleteScheduled: (vhost: string, id: string) => call("DELETE", vhostPath(vhost, "jms/scheduled", id)),
};
