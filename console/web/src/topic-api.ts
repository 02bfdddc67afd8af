import { call, items } from "./api";

/** A Kafka topic. */
export interface Topic {
  name: string;
  partitions: number;
  records: number;
  bytes: number;
}

export interface TopicDetails {
  name: string;
  id: string;
  /** If a partition's node is down, only its number is known. */
  partitions: { partition: number; start: number | null; end: number | null; bytes: number | null }[];
  /** The explicitly configured settings. `settings` has all effective ones. */
  changed: Record<string, string>;
  settings: Record<string, string>;
}

/** A record of a topic. `key` and `payload` may be null; a null payload is a tombstone. */
export interface LogRecord {
  offset: number;
  timeMs: number;
  key: string | null;
  bytes: number;
  payload: string | null;
  encoding: "text" | "base64";
  truncated: boolean;
  headers: Record<string, string | null>;
}

export interface Group {
  name: string;
  state: string;
  protocol: string;
}

export interface GroupDetails {
  name: string;
  members: { id: string; client: string; host: string }[];
  /** `offset` is the next offset that the group reads, and `lag` the number of unread records. */
  positions: { topic: string; partition: number; offset: number; end: number; lag: number }[];
}

export interface Reset {
  partitions: { partition: number; from: number; to: number }[];
}

const path = encodeURIComponent;

export const topicApi = {
  list: () => items<Topic>("messaging/topics"),
  one: (topic: string) => call<TopicDetails>("GET", "messaging/topics/" + path(topic)),
  /** Creates the topic, or updates the given fields. */
  put: (topic: string, body: { partitions?: number; settings?: Record<string, string> }) =>
    call<unknown>("PUT", "messaging/topics/" + path(topic), body),
  remove: (topic: string) => call<unknown>("DELETE", "messaging/topics/" + path(topic)),
  /**
   * @param from earliest, latest, an offset or a time
   * @param key the key to match, or empty for any
   */
  records: (topic: string, partition: number, from: string, key: string, count: number, bodyBytes: number) =>
    call<{ items: LogRecord[]; next: number }>(
      "GET",
      `messaging/topics/${path(topic)}/partitions/${partition}/records?from=${path(from)}&key=${path(key)}&count=${count}&bodyBytes=${bodyBytes}`,
    ),
  groups: () => items<Group>("messaging/groups"),
  group: (group: string) => call<GroupDetails>("GET", "messaging/groups/" + path(group)),
  /** @param to earliest, latest, an offset or a time */
  resetGroup: (group: string, topic: string, to: string, dryRun: boolean) =>
    call<Reset>("PUT", `messaging/groups/${path(group)}/topics/${path(topic)}`, { to, dryRun }),
};
