import { CREATE_ONLY, type ListQuery, type Page, call, items, listQuery, name, requireUnchanged } from "./api/call";
import type * as schema from "./api/schema";

export type Topic = schema.Topic;
export type TopicDetails = schema.TopicDetails;
export type Group = schema.ConsumerGroup;
export type GroupDetails = schema.ConsumerGroupDetails;
export type Reset = schema.OffsetReset;

const path = (topic: string) => "messaging/topics/" + name(topic);

export const topicApi = {
  /** Lists internal topics only if the search starts with an underscore. */
  list: (query: ListQuery) => call<Page<Topic>>("GET", `messaging/topics?${listQuery(query)}&hideInternal=${!query.name.startsWith("_")}`),
  one: (topic: string) => call<TopicDetails>("GET", path(topic)),
  create: (topic: string, body: { partitions: number; replicationFactor: number; settings: Record<string, string> }) =>
    call<unknown>("PUT", path(topic), body, CREATE_ONLY),
  update: (topic: string, body: { partitions?: number; settings?: Record<string, string>; reset?: string[] }) => call<unknown>("PUT", path(topic), body),
  remove: (topic: string) => call<unknown>("DELETE", path(topic)),
  settings: () => items<schema.TopicSetting>("messaging/topic-settings"),
  scan: (topic: string, scan: schema.TopicScan) => call<schema.ScannedRecords>("POST", path(topic) + "/scan", scan),
  produce: async (topic: string, record: schema.NewRecord) =>
    (await call<schema.ProducedRecords>("POST", path(topic) + "/records", { records: [record] })).items[0]!,
  /** @param topic empty for all groups */
  groups: (query: ListQuery, topic: string) => call<Page<Group>>("GET", `messaging/groups?${listQuery(query)}&topic=${name(topic)}`),
  group: (group: string) => call<GroupDetails>("GET", "messaging/groups/" + name(group)),
  removeGroup: (group: string) => call<unknown>("DELETE", "messaging/groups/" + name(group)),
  /** @param to earliest, latest, an offset or a time */
  resetGroup: (group: string, topic: string, target: { to: string } | { offsets: { partition: number; offset: number }[] }, dryRun: boolean) =>
    call<Reset>("PUT", `messaging/groups/${name(group)}/topics/${name(topic)}`, { ...target, dryRun }),
  /** @param topic empty for all ACLs */
  acls: (query: ListQuery, topic: string) => call<Page<schema.KafkaAcl>>("GET", `messaging/acls?${listQuery(query)}&topic=${name(topic)}`),
  changeAcls: (change: schema.KafkaAclChange) => call<unknown>("POST", "messaging/acls", change),
  closed: (query: ListQuery, topic: string) => call<Page<schema.AclPattern>>("GET", `messaging/acls/closed?${listQuery(query)}&topic=${name(topic)}`),
  open: (pattern: schema.AclPattern) => call<unknown>("POST", "messaging/acls/open", pattern),
  quotas: (query: ListQuery) => call<Page<schema.ClientQuota>>("GET", "messaging/quotas?" + listQuery(query)),
  /** @param seen the quota when the editor opened; empty if there was none */
  putQuota: async (seen: schema.ClientQuota, quota: schema.ClientQuota) => {
    const current = (await items<schema.ClientQuota>("messaging/quotas")).find((each) => each.user === quota.user && each.client === quota.client);
    const { producerByteRate, consumerByteRate, requestPercentage } = seen;
    requireUnchanged({ producerByteRate, consumerByteRate, requestPercentage }, current ?? {});
    await call("PUT", "messaging/quotas", quota);
  },
};
