import { useRef, useState } from "preact/hooks";
import { unchanged } from "./api/errors";
import { link, linkBack } from "./hash-router";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { ago, count, pluralize, asInstant } from "./format";
import { fromNode, t, tx } from "./i18n";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { pageOf, useListControls, useScrollToTop } from "./paging";
import { Plot } from "./plot";
import { perSecond } from "./queues";
import type { CommittedOffset } from "./api/schema";
import { type Column, DataTable, PolledList, RowLink } from "./data-table";
import { ResourceHeading } from "./page-parts";
import { recordLink } from "./records";
import { useRateSamples } from "./rate-samples";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";
import { type Group as GroupSummary, type GroupDetails, type Reset, topicApi } from "./topic-api";

const POLL_INTERVAL_MS = 2_000;

/** A time lag from which a consumer is highlighted. */
const HIGH_LAG_MS = 60_000;

/** The columns of the lag in records and in time, which are negative while unknown. */
export function lagColumns<T extends { lag: number; lagMs: number }>(hasLag: (item: T) => boolean = () => true): Column<T>[] {
  const cell = (item: T, value: number, format: (n: number) => string) =>
    value < 0 || !hasLag(item) ? <span class="faint">–</span> : <span class={item.lagMs >= HIGH_LAG_MS ? "lagging" : ""}>{format(value)}</span>;
  return [
    { title: t("Lag"), sort: "lag", kind: "number", cell: (each) => cell(each, each.lag, count) },
    { title: t("Time lag"), sort: "lagMs", kind: "number", cell: (each) => cell(each, each.lagMs, ago) },
  ];
}

function stateOf({ state }: { state: string }) {
  return <span class={"status " + (/^stable$/i.test(state) ? "ok" : /^(empty|dead)$/i.test(state) ? "off" : "warn")}>{fromNode(state)}</span>;
}

const COLUMNS: Column<GroupSummary>[] = [
  { title: t("consumers|Group"), sort: "name", kind: "name", cell: (each) => <RowLink href={link("topics", "groups", each.name)} name={each.name} /> },
  { title: t("State"), sort: "state", cell: stateOf },
  { title: t("Protocol"), sort: "protocol", cell: (each) => each.protocol },
  { title: t("Topics"), kind: "name", cell: (each) => each.topics.length > 0 && <Text value={each.topics.join(", ")} max={80} /> },
  { title: t("Members"), sort: "members", kind: "number", cell: (each) => (each.members < 0 ? "–" : count(each.members)) },
  ...lagColumns<GroupSummary>(),
];

/** Lists all consumer groups, or those of one topic with their lag in it. */
export function Groups({ topic = "" }: { topic?: string }) {
  const empty = topic === "" ? t("No consumer groups. A group appears when a consumer with a group.id reads a topic.") : t("No consumer group reads this topic.");
  return <PolledList total={(n) => pluralize(n, "consumer group")} search={t("Find consumer groups")} noMatch={t("No consumer group matches the search.")} read={(query) => topicApi.groups(query, topic)} columns={COLUMNS} keyOf={(each) => each.name} empty={empty} />;
}

/** Shows a consumer group's offsets, lag and members. */
export function Group({ name }: { name: string }) {
  useScrollToTop();
  useLive();
  const { value: group, notFound, problem } = usePolled("group " + name, () => topicApi.group(name), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState(false);
  const [isDeleting, setDeleting] = useState(false);
  const [statusText, setStatusText] = useState("");
  // An unavailable partition has the lag -1, and a sum without it would look like progress.
  const total = (of: (position: GroupDetails["positions"][number]) => number) =>
    group === null || group.positions.some((each) => of(each) < 0) ? null : group.positions.reduce((sum, each) => sum + of(each), 0);
  const lagSamples = useRateSamples(total((each) => each.lag), group);
  const offsetSamples = useRateSamples(total((each) => (each.committed ? each.offset : 0)), group);
  return (
    <div class="listing">
      <ResourceHeading name={name} up={linkBack("topics", "groups")} upLabel={t("All consumer groups")}>
        {group !== null && !notFound && live.canWrite && (
          <>
            {group.positions.length > 0 && <button type="button" onClick={() => setOpenDialog(true)}>{t("Reset offsets…")}</button>}
            <button type="button" class="danger" onClick={() => setDeleting(true)}>{t("Delete…")}</button>
          </>
        )}
      </ResourceHeading>
      {isDeleting && (
        <Dialog
          title={t("Delete group {name}", { name: plainText(name) })}
          action={t("Delete")}
          danger
          close={() => setDeleting(false)}
          run={async () => {
            await topicApi.removeGroup(name);
            location.hash = linkBack("topics", "groups");
          }}
        >
          <p>{t("Its committed offsets will be deleted. Stop its members first.")}</p>
        </Dialog>
      )}
      <StatusMessage text={statusText} />
      {notFound ? (
        <p class="panel notice">{t("This group does not exist.")}</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        group !== null && (
          <>
            <div class="plots">
              <Plot title={t("Lag")} hint={t("Records after the group's offsets, including deleted ones")} history={lagSamples} value={(s) => s.figure} format={count} minScale={10} />
              <Plot title={t("Consumed")} hint={t("Rate at which the committed offsets advance")} history={offsetSamples} value={(s) => s.perS} format={perSecond} minScale={1} />
            </div>
            <Offsets group={group} />
            <Members group={group} />
            {openDialog && <ResetOffsetsDialog group={group} onResult={setStatusText} close={() => setOpenDialog(false)} />}
          </>
        )
      )}
    </div>
  );
}

function offsetOf({ committed, offset }: CommittedOffset): string {
  return committed ? count(offset) : t("none");
}

const OFFSET_COLUMNS: Column<CommittedOffset>[] = [
  { title: t("Topic"), sort: "topic", kind: "name", cell: (each) => <a href={link("topics", "topics", each.topic)}><Text value={each.topic} /></a> },
  { title: t("Partition"), kind: "number", cell: (each) => each.partition },
  {
    title: t("Committed offset"),
    kind: "number",
    cell: (each) => (each.lag > 0 && live.canWrite ? <a href={recordLink(each.topic, each.partition, each.offset)} title={t("Show the unread records")}>{offsetOf(each)}</a> : offsetOf(each)),
  },
  { title: t("End offset"), kind: "number", cell: (each) => (each.end < 0 ? <span class="status bad">{t("unavailable")}</span> : count(each.end)) },
  ...lagColumns<CommittedOffset>(),
];

function Offsets({ group }: { group: GroupDetails }) {
  const list = useListControls("topic");
  if (group.positions.length === 0) {
    return <p class="panel notice">{t("The group has no committed offsets.")}</p>;
  }
  const page = pageOf(group.positions, list.part, () => [], { topic: (each) => each.topic, lag: (each) => each.lag, lagMs: (each) => each.lagMs });
  const members = new Map(group.members.map((each) => [each.id, `${each.client} (${each.host.replace(/^.*\//, "")})`]));
  const holders: Column<CommittedOffset> = {
    title: t("Member"),
    kind: "name",
    cell: (each) => (each.members.length === 0 ? <span class="faint">{t("none")}</span> : each.members.map((id) => <div key={id} title={plainText(id)}><Text value={members.get(id) ?? id} /></div>)),
  };
  return <DataTable page={page} list={list} columns={[...OFFSET_COLUMNS, holders]} keyOf={(each) => each.topic + "/" + each.partition} />;
}

function Members({ group }: { group: GroupDetails }) {
  return (
    <>
      <h2>{t("Members")}</h2>
      {group.members.length === 0 ? (
        <p class="panel notice">{t("The group has no active members.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">{t("Client")}</th>
                <th scope="col">{t("Address")}</th>
                <th scope="col">{t("Member ID")}</th>
              </tr>
            </thead>
            <tbody>
              {group.members.map((each) => (
                <tr key={each.id}>
                  <th scope="row" class="name">
                    <Text value={each.client} />
                  </th>
                  <td data-label={t("address")}>
                    <Text value={each.host} />
                  </td>
                  <td class="name" data-label={t("id")}>
                    <Text value={each.id} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </>
  );
}

interface ResetOffsetsProps {
  group: GroupDetails;
  onResult: (what: string) => void;
  close: () => void;
}

/** Resets a group's offsets after a preview of the changes. */
function ResetOffsetsDialog({ group, onResult, close }: ResetOffsetsProps) {
  const [plan, setPlan] = useState<{ topic: string; reset: Reset } | null>(null);
  const planned = useRef(false);
  const topics = [...new Set(group.positions.map((each) => each.topic))];
  if (plan !== null) {
    return (
      <Dialog
        key="move"
        title={t("Reset offsets of {name}", { name: plainText(group.name) })}
        action={t("Reset")}
        danger
        close={close}
        run={async () => {
          const { partitions } = await topicApi.resetGroup(group.name, plan.topic, { offsets: plan.reset.partitions.map(({ partition, to }) => ({ partition, offset: to })) }, false);
          if (partitions.every((each) => each.from === each.to)) {
            throw unchanged();
          }
          onResult(t("The offsets of {name} in {topic} were reset.", { name: plainText(group.name), topic: plainText(plan.topic) }));
        }}
      >
        <p>
          {tx("Topic {topic}:", { topic: <Text value={plan.topic} /> })}
        </p>
        <ul>
          {plan.reset.partitions.map((each) => (
            <li key={each.partition}>
              {t("partition {partition}: from {from} to {to}", { partition: each.partition, from: each.from < 0 ? t("none") : count(each.from), to: count(each.to) })}
            </li>
          ))}
        </ul>
      </Dialog>
    );
  }
  return (
    <Dialog
      key="plan"
      title={t("Reset offsets of {name}", { name: plainText(group.name) })}
      action={t("Preview")}
      close={() => {
        if (!planned.current) {
          close();
        }
      }}
      run={async (fields) => {
        const topic = textOf(fields, "topic");
        const to = asInstant(textOf(fields, "to").trim().replace(/^\d{1,3}(,\d{3})+$/, (grouped) => grouped.replaceAll(",", "")));
        const reset = await topicApi.resetGroup(group.name, topic, { to }, true);
        planned.current = true;
        setPlan({ topic, reset });
      }}
    >
      <Choice label={t("Topic")} name="topic" value={topics[0]} choices={Object.fromEntries(topics.map((each) => [each, plainText(each)]))} />
      <Field
        label={t("Reset to")}
        name="to"
        value="earliest"
        suggestions={["earliest", "latest"]}
        required
        note={t("earliest, latest, an offset, or a time such as 2026-12-24 18:00:00 or Unix milliseconds. Stop the group's members first.")}
      />
    </Dialog>
  );
}
