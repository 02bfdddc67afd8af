import { call, items } from "./api";
import type * as schema from "./api/schema";

export type Topic = schema.Topic;
export type TopicDetails = schema.TopicDetails;
export type LogRecord = schema.TopicRecord;
export type Group = schema.ConsumerGroup;
export type GroupDetails = schema.ConsumerGroupDetails;
export type Reset = schema.OffsetReset;

const path = encodeURIComponent;

export const topicApi = {
  list: () => items<Topic>("messaging/topics"),
  one: (topic: string) => call<TopicDetails>("GET", "messaging/topics/" + path(topic)),
  /** Creates the topic, or updates the given fields. */
  put: (topic: string, body: { partitions?: number; replicationFactor?: number; settings?: Record<string, string> }) =>
    call<unknown>("PUT", "messaging/topics/" + path(topic), body),
  remove: (topic: string) => call<unknown>("DELETE", "messaging/topics/" + path(topic)),
  /**
   * @param from earliest, latest, an offset or a time
   * @param key the key to match, or empty for any
   */
  records: (topic: string, partition: number, from: string, key: string, count: number, bodyBytes: number) =>
    call<schema.TopicRecords>(
      "GET",
      `messaging/topics/${path(topic)}/partitions/${partition}/records?from=${path(from)}&key=${path(key)}&count=${count}&bodyBytes=${bodyBytes}`,
    ),
  groups: () => items<Group>("messaging/groups"),
  group: (group: string) => call<GroupDetails>("GET", "messaging/groups/" + path(group)),
  /** @param to earliest, latest, an offset or a time */
  resetGroup: (group: string, topic: string, to: string, dryRun: boolean) =>
    call<Reset>("PUT", `messaging/groups/${path(group)}/topics/${path(topic)}`, { to, dryRun }),
};
