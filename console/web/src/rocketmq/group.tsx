import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqConsumer, RocketMqQueue } from "../api/schema";
import { lagColumns } from "../consumer-groups";
import type { Column } from "../data-table";
import { Dialog } from "../dialog";
import { count, pluralize } from "../format";
import { link, linkBack } from "../hash-router";
import { clauses, t, tx } from "../i18n";
import { live } from "../live";
import { Facts, ResourceHeading, Tabs } from "../page-parts";
import { usePolled } from "../polling";
import { StatusMessage } from "../status-message";
import { Text } from "../text";
import { LocalTable } from "./local-table";
import { PagedMessages, PendingMessages } from "./messages";

const POLL_INTERVAL_MS = 2_000;
const RESEND_BATCH = 1_000;

const QUEUE_COLUMNS: Column<RocketMqQueue>[] = [
  { title: t("Topic"), kind: "name", cell: (each) => <a href={link("rocketmq", "topics", each.topic)}><Text value={each.topic} /></a> },
  { title: t("Queue"), kind: "number", cell: (each) => each.queue },
  { title: t("Consumer offset"), kind: "number", cell: (each) => count(each.offset) },
  { title: t("End offset"), kind: "number", cell: (each) => (each.end < 0 ? <span class="status bad">{t("unavailable")}</span> : count(each.end)) },
  ...lagColumns<RocketMqQueue>(),
];

const MEMBER_COLUMNS: Column<RocketMqConsumer>[] = [
  { title: t("Client"), kind: "name", cell: (each) => <Text value={each.clientId} /> },
  { title: t("Address"), cell: (each) => <Text value={each.address} /> },
  { title: t("Mode"), cell: (each) => clauses(each.kind, each.broadcast && t("broadcast")) },
  { title: t("Subscriptions"), kind: "name", cell: (each) => Object.entries(each.subscriptions).map(([topic, filter]) => <div key={topic}><Text value={`${topic}: ${filter}`} /></div>) },
];

/** Shows a consumer group's progress, members, retries and dead letters. */
export function GroupPage({ name, tab }: { name: string; tab: string }) {
  const { value: group, notFound, problem } = usePolled("rocketmq group " + name, () => rocketMqApi.group(name), 0, POLL_INTERVAL_MS);
  const tabs = { progress: t("Progress"), ...(live.canWrite && { retries: t("Retries"), "dead-letters": t("Dead letters") }) };
  const current = Object.hasOwn(tabs, tab) ? tab : "progress";
  const heading = <ResourceHeading name={name} up={linkBack("rocketmq", "groups")} upLabel={t("All consumer groups")} />;
  if (notFound || problem !== "") {
    return <>{heading}<p class="panel notice">{notFound ? t("This group does not exist.") : problem}</p></>;
  }
  if (group === null) {
    return heading;
  }
  const { members, lag, retries, deadLetters, conflicts } = group.summary;
  return (
    <div class="listing">
      {heading}
      {conflicts.length > 0 && (
        <p class="panel notice">
          <span class="status warn">{t("Subscriptions differ")}</span>
          <span>{tx("The members subscribe differently to {conflicts}. Give all of them the same subscriptions, or use separate groups.", { conflicts: <Text value={conflicts.join(", ")} /> })}</span>
        </p>
      )}
      <Facts tiles values={{ [t("Members")]: count(members), [t("Lag")]: lag < 0 ? "–" : count(lag), [t("Retries")]: count(retries), [t("Dead letters")]: count(deadLetters), [t("Consumption")]: !group.consumeEnabled && t("disabled") }} />
      <Tabs titles={tabs} current={current} href={(each) => link("rocketmq", "groups", name, each)} />
      {current === "progress" && (
        <>
          <LocalTable id="queues" items={group.queues} columns={QUEUE_COLUMNS} empty={t("The group has no committed offsets. Broadcast consumers store their own.")} />
          <h2>{t("Members")}</h2>
          <LocalTable id="members" items={group.consumers} columns={MEMBER_COLUMNS} empty={t("No consumer is connected.")} />
        </>
      )}
      {current === "retries" && <PendingMessages topic={"%RETRY%" + name} empty={t("No retries are scheduled.")} />}
      {current === "dead-letters" && <DeadLetters group={name} total={deadLetters} />}
    </div>
  );
}

function DeadLetters({ group, total }: { group: string; total: number }) {
  const [openDialog, setOpenDialog] = useState("");
  const [statusText, setStatusText] = useState("");
  const close = () => setOpenDialog("");
  /** Stops after `left` messages, because those that fail again return to the queue. */
  const resend = async (left: number): Promise<number> => {
    if (left <= 0) {
      return 0;
    }
    const { messages, remaining } = await rocketMqApi.resendOldest(group, Math.min(left, RESEND_BATCH));
    return messages + (await resend(Math.min(left - messages, remaining)));
  };
  return (
    <>
      <div class="title toolbar">
        <p>{pluralize(total, "dead letter")}</p>
        <div class="buttons">
          <button type="button" disabled={total === 0} onClick={() => setOpenDialog("resend")}>{t("Resend all…")}</button>
          <button type="button" disabled={total === 0} class="danger" onClick={() => setOpenDialog("delete")}>{t("Delete all…")}</button>
        </div>
      </div>
      <StatusMessage text={statusText} />
      <PagedMessages
        key={statusText}
        read={(cursor) => rocketMqApi.deadLetters(group, cursor)}
        empty={t("No dead letters.")}
        actions={[{ label: t("Resend"), consequence: t("This group will receive the message again."), run: ({ id }) => rocketMqApi.resend(group, id) }]}
      />
      {openDialog === "resend" && (
        <Dialog title={t("Resend all dead letters")} action={t("Resend")} close={close} run={async () => setStatusText(t("Resent {deadLetters}.", { deadLetters: pluralize(await resend(total), "dead letter") }))}>
          <p>{t("They leave this list, and only this group receives them again.")}</p>
        </Dialog>
      )}
      {openDialog === "delete" && (
        <Dialog title={t("Delete all dead letters")} action={t("Delete")} danger close={close} run={async () => setStatusText(t("Deleted {deadLetters}.", { deadLetters: pluralize((await rocketMqApi.discard(group)).messages, "dead letter") }))}>
          <p>{t("They cannot be resent afterwards.")}</p>
        </Dialog>
      )}
    </>
  );
}
