import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqGroup, RocketMqTopic } from "../api/schema";
import { lagColumns } from "../consumer-groups";
import { type Column, PolledList, RowLink } from "../data-table";
import { count, pluralize } from "../format";
import { link, linkBack } from "../hash-router";
import { t } from "../i18n";
import { useLive } from "../live";
import { Tabs } from "../page-parts";
import { GroupPage } from "./group";
import { TopicPage } from "./topic";
import { TracePage } from "./trace";

const highlighted = (n: number) => <span class={n > 0 ? "lagging" : ""}>{count(n)}</span>;

const GROUP_COLUMNS: Column<RocketMqGroup>[] = [
  { title: t("consumers|Group"), sort: "name", kind: "name", cell: (each) => <RowLink href={link("rocketmq", "groups", each.name)} name={each.name} /> },
  { title: t("Members"), sort: "members", kind: "number", cell: (each) => <>{each.conflicts.length > 0 && <span class="tag warn">{t("subscriptions differ")}</span>} {count(each.members)}</> },
  ...lagColumns<RocketMqGroup>(),
  { title: t("Retries"), sort: "retries", kind: "number", cell: (each) => count(each.retries) },
  { title: t("Dead letters"), sort: "deadLetters", kind: "number", cell: (each) => highlighted(each.deadLetters) },
];

const TOPIC_COLUMNS: Column<RocketMqTopic>[] = [
  { title: t("Topic"), sort: "name", kind: "name", cell: (each) => <RowLink href={link("rocketmq", "topics", each.name)} name={each.name} /> },
  { title: t("Queues"), sort: "queues", kind: "number", cell: (each) => count(each.queues) },
  { title: t("Delayed"), sort: "delayed", kind: "number", cell: (each) => count(each.delayed) },
  { title: t("Half messages"), sort: "half", kind: "number", cell: (each) => count(each.half) },
  { title: t("Unresolved"), sort: "unresolved", kind: "number", cell: (each) => highlighted(each.unresolved) },
];

/** Shows consumer groups and topics as RocketMQ's clients see them. */
export function RocketMq({ names }: { names: string[] }) {
  useLive();
  const [section = "", name = "", tab = "", id = ""] = names;
  const isTopics = section === "topics";
  if (id !== "") {
    return <TracePage key={name + id} topic={name} id={id} />;
  }
  if (name !== "") {
    return isTopics ? <TopicPage key={name} name={name} tab={tab} /> : <GroupPage key={name} name={name} tab={tab} />;
  }
  return (
    <>
      <div class="title"><h1>RocketMQ</h1></div>
      <Tabs titles={{ groups: t("Consumer groups"), topics: t("Topics and messages") }} current={isTopics ? "topics" : "groups"} href={(each) => linkBack("rocketmq", each)} />
      {isTopics && <PolledList total={(n) => pluralize(n, "topic")} search={t("Find topics")} noMatch={t("No topic matches the search.")} read={rocketMqApi.topics} columns={TOPIC_COLUMNS} keyOf={(each) => each.name} empty={t("No topics.")} />}
      {!isTopics && <PolledList total={(n) => pluralize(n, "consumer group")} search={t("Find consumer groups")} noMatch={t("No consumer group matches the search.")} read={rocketMqApi.groups} columns={GROUP_COLUMNS} keyOf={(each) => each.name} empty={t("No consumer groups. A group appears when a RocketMQ consumer connects.")} />}
    </>
  );
}
