import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqTraceEvent } from "../api/schema";
import type { Column } from "../data-table";
import { dateTimeMs } from "../format";
import { link, linkBack } from "../hash-router";
import { fromNode, t } from "../i18n";
import { ResourceHeading } from "../page-parts";
import { usePolled } from "../polling";
import { plainText, Text } from "../text";
import { LocalTable } from "./local-table";

const EVENT_COLUMNS: Column<RocketMqTraceEvent>[] = [
  { title: t("Time"), cell: (each) => dateTimeMs(each.timeMs) },
  { title: t("Event"), cell: (each) => <span class={"status " + (/failed|dead/.test(each.event) ? "bad" : each.event === "retried" ? "warn" : "ok")}>{fromNode(each.event)}</span> },
  { title: t("Group"), kind: "name", cell: (each) => <Text value={each.group || "–"} /> },
  { title: t("Client"), cell: (each) => <Text value={each.client || "–"} /> },
  { title: t("Detail"), kind: "name", cell: (each) => <Text value={fromNode(each.detail) || "–"} /> },
];

const GROUP_COLUMNS: Column<[string, string]>[] = [
  { title: t("consumers|Group"), kind: "name", cell: ([group]) => <a href={link("rocketmq", "groups", group)}><Text value={group} /></a> },
  { title: t("Position"), cell: ([, state]) => (state === "passed" ? t("past this message") : t("not yet past this message")) },
];

/** Shows the history of one message. */
export function TracePage({ topic, id }: { topic: string; id: string }) {
  const [refreshes, setRefreshes] = useState(0);
  const { value: trace, problem, notFound } = usePolled("trace", () => rocketMqApi.trace(topic, id), refreshes);
  return (
    <div class="listing">
      <ResourceHeading name={t("Trace of {id}", { id })} up={linkBack("rocketmq", "topics", topic)} upLabel={t("Topic {topic}", { topic: plainText(topic) })}>
        <button type="button" onClick={() => setRefreshes((n) => n + 1)}>{t("Refresh")}</button>
      </ResourceHeading>
      {trace === null ? (
        <p class="panel notice">{notFound ? t("This topic has no such message.") : problem || t("Searching…")}</p>
      ) : (
        <>
          {!trace.complete && <p class="panel notice">{t("Events may be missing, because of a search limit or a permission.")}</p>}
          <LocalTable id="events" items={trace.events} columns={EVENT_COLUMNS} empty={t("No events were found.")} />
          <p class="faint">{t("Sends and deliveries appear only for clients that enable message tracing.")}</p>
          <h2>{t("Consumer groups")}</h2>
          <LocalTable id="groups" items={Object.entries(trace.groups)} columns={GROUP_COLUMNS} empty={t("No group has an offset in the queue of this message.")} />
        </>
      )}
    </div>
  );
}
