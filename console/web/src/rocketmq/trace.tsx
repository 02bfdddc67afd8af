import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqTraceEvent } from "../api/schema";
import type { Column } from "../data-table";
import { dateTimeMs } from "../format";
import { link } from "../hash-router";
import { ResourceHeading } from "../page-parts";
import { usePolled } from "../polling";
import { plainText, Text } from "../text";
import { LocalTable } from "./local-table";

const EVENT_COLUMNS: Column<RocketMqTraceEvent>[] = [
  { title: "Time", cell: (each) => dateTimeMs(each.timeMs) },
  { title: "Event", cell: (each) => <span class={"status " + (/failed|dead/.test(each.event) ? "bad" : each.event === "retried" ? "warn" : "ok")}>{each.event}</span> },
  { title: "Group", kind: "name", cell: (each) => <Text value={each.group || "–"} /> },
  { title: "Client", cell: (each) => <Text value={each.client || "–"} /> },
  { title: "Detail", kind: "name", cell: (each) => <Text value={each.detail || "–"} /> },
];

const GROUP_COLUMNS: Column<[string, string]>[] = [
  { title: "Group", kind: "name", cell: ([group]) => <a href={link("rocketmq", "groups", group)}><Text value={group} /></a> },
  { title: "Position", cell: ([, state]) => (state === "passed" ? "past this message" : "not yet past this message") },
];

/** Shows the history of one message. */
export function TracePage({ topic, id }: { topic: string; id: string }) {
  const [refreshes, setRefreshes] = useState(0);
  const { value: trace, problem, notFound } = usePolled("trace", () => rocketMqApi.trace(topic, id), refreshes);
  return (
    <div class="listing">
      <ResourceHeading name={"Trace of " + id} up={link("rocketmq", "topics", topic)} upLabel={"Topic " + plainText(topic)}>
        <button type="button" onClick={() => setRefreshes((n) => n + 1)}>Refresh</button>
      </ResourceHeading>
      {trace === null ? (
        <p class="panel notice">{notFound ? "This topic has no such message." : problem || "Searching…"}</p>
      ) : (
        <>
          {!trace.complete && <p class="panel notice">Events may be missing, because of a search limit or a permission.</p>}
          <LocalTable id="events" items={trace.events} columns={EVENT_COLUMNS} empty="No events were found." />
          <p class="faint">Sends and deliveries appear only for clients that enable message tracing.</p>
          <h2>Consumer groups</h2>
          <LocalTable id="groups" items={Object.entries(trace.groups)} columns={GROUP_COLUMNS} empty="No group has an offset in the queue of this message." />
        </>
      )}
    </div>
  );
}
