import { type ListQuery, type Page, call, listQuery, name, readWhole } from "./call";
import type * as schema from "./schema";

const groupPath = (group: string) => "rocketmq/groups/" + name(group);
const topicPath = (topic: string) => "rocketmq/topics/" + name(topic);

export const rocketMqApi = {
  groups: (query: ListQuery) => call<Page<schema.RocketMqGroup>>("GET", "rocketmq/groups?" + listQuery(query)),
  group: (group: string) => call<schema.RocketMqGroupDetails>("GET", groupPath(group)),
  deadLetters: (group: string, cursor: string) => call<schema.RocketMqMessages>("GET", `${groupPath(group)}/dead-letters?cursor=${cursor}`),
  resend: (group: string, id: string) => call<unknown>("POST", `${groupPath(group)}/dead-letters/${id}`),
  resendOldest: (group: string, limit: number) => call<schema.RocketMqDrained>("POST", `${groupPath(group)}/dead-letters?limit=${limit}`),
  discard: (group: string) => call<schema.RocketMqDrained>("DELETE", groupPath(group) + "/dead-letters"),
  topics: (query: ListQuery) => call<Page<schema.RocketMqTopic>>("GET", "rocketmq/topics?" + listQuery(query)),
  pending: (topic: string, half: boolean, cursor: string) => call<schema.RocketMqMessages>("GET", `${topicPath(topic)}/pending?half=${half}&cursor=${cursor}`),
  resolve: ({ topic, id }: schema.RocketMqMessage, action: string) => call<unknown>("POST", `${topicPath(topic)}/pending/${id}/${action}`),
  find: (topic: string, key: string, untilMs: string) => call<schema.RocketMqMatches>("GET", `${topicPath(topic)}/messages?key=${name(key)}&untilMs=${untilMs}&pending=${untilMs === ""}`),
  whole: async ({ topic, id }: schema.RocketMqMessage) => (await readWhole<schema.RocketMqMatches>(`${topicPath(topic)}/messages?key=${id}&whole=true`)).items.find((each) => each.id === id),
  trace: (topic: string, id: string) => call<schema.RocketMqTrace>("GET", `${topicPath(topic)}/messages/${name(id)}/trace`),
};
