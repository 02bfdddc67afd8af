/** MQTT and JMS state. Clients choose ids, topics, selectors and payloads, so render them only with `Text`. */
import { type ListQuery, type Page, call, listQuery, name, readWhole } from "./call";
import { vhostPath } from "./messaging";
import { scan, type Scanned } from "./scan";
import type * as schema from "./schema";

const PAGE_SIZE = 50;
const SCAN_SIZE = 500;

function cursorPath(vhost: string, path: string, cursor: string, pageSize = PAGE_SIZE): string {
  return `${vhostPath(vhost, path)}&pageSize=${pageSize}&cursor=${name(cursor)}`;
}

/** Lists the items whose name contains `text` in any case. The node can only select by prefix. */
async function search<T>(vhost: string, path: string, nameOf: (item: T) => string, from: string, text: string): Promise<Scanned<T>> {
  if (text === "") {
    return call("GET", cursorPath(vhost, path, from));
  }
  const first = from === "" ? (await call<Scanned<T>>("GET", `${cursorPath(vhost, path, "", 1)}&prefix=${name(text)}`)).items : [];
  const read = async (cursor: string) => {
    const next = await call<Scanned<T>>("GET", cursorPath(vhost, path, cursor, SCAN_SIZE));
    return { ...next, items: next.items.filter((each) => nameOf(each) !== text && nameOf(each).toLowerCase().includes(text.toLowerCase())) };
  };
  return scan(read, from, first.filter((each) => nameOf(each) === text));
}

export const mqttApi = {
  sessions: (vhost: string, cursor: string, text: string) => search<schema.MqttSession>(vhost, "mqtt/sessions", (each) => each.clientId, cursor, text),
  deleteSession: (vhost: string, clientId: string) => call("DELETE", vhostPath(vhost, "mqtt/sessions", clientId)),
  retained: (vhost: string, cursor: string, text: string) => search<schema.RetainedMessage>(vhost, "mqtt/retained", (each) => each.topic, cursor, text),
  wholeRetained: (vhost: string, topic: string) => readWhole<schema.RetainedMessage>(vhostPath(vhost, "mqtt/retained", topic)),
  deleteRetained: (vhost: string, topic: string) => call("DELETE", vhostPath(vhost, "mqtt/retained", topic)),
};

export const jmsApi = {
  subscriptions: (vhost: string, query: ListQuery) =>
    call<Page<schema.DurableSubscription>>("GET", `${vhostPath(vhost, "jms/subscriptions")}&${listQuery(query)}`),
  deleteSubscription: (vhost: string, subscription: schema.DurableSubscription) =>
    call("DELETE", `${vhostPath(vhost, "jms/subscriptions", subscription.name)}&clientId=${name(subscription.clientId)}`),
  scheduled: (vhost: string, cursor: string) => call<schema.ScheduledMessages>("GET", cursorPath(vhost, "jms/scheduled", cursor)),
  wholeScheduled: (vhost: string, id: string) => readWhole<schema.ScheduledMessage>(vhostPath(vhost, "jms/scheduled", id)),
  deleteScheduled: (vhost: string, id: string) => call("DELETE", vhostPath(vhost, "jms/scheduled", id)),
};
