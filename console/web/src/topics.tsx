import { useState } from "preact/hooks";
import { Group, Groups, lagColumns } from "./consumer-groups";
import { type Column, PolledList, RowLink } from "./data-table";
import { Dialog } from "./dialog";
import { bytes, count, pluralize } from "./format";
import { Field, textOf } from "./forms";
import { link, linkBack } from "./hash-router";
import { t } from "./i18n";
import { Acls, Quotas } from "./kafka-access";
import { live, useLive } from "./live";
import { Tabs } from "./page-parts";
import { TopicPage } from "./topic";
import { type Topic, topicApi } from "./topic-api";

/** Shows Kafka topics, consumer groups, ACLs and quotas. */
export function Topics({ names }: { names: string[] }) {
  useLive();
  const [tab = "", name = "", topicTab = ""] = names;
  if (name !== "") {
    return tab === "groups" ? <Group key={name} name={name} /> : <TopicPage key={name} name={name} tab={topicTab} />;
  }
  const tabs = { topics: t("Topics"), groups: t("Consumer groups"), ...(live.isAdmin && { acls: t("ACLs"), quotas: t("Quotas") }) };
  const current = Object.hasOwn(tabs, tab) ? tab : "topics";
  return (
    <>
      <div class="title">
        <h1>{t("Topics")}</h1>
      </div>
      <Tabs titles={tabs} current={current} href={(each) => linkBack("topics", each)} />
      {current === "topics" && <List />}
      {current === "groups" && <Groups />}
      {current === "acls" && <Acls />}
      {current === "quotas" && <Quotas />}
    </>
  );
}

const COLUMNS: Column<Topic>[] = [
  { title: t("Topic"), sort: "name", kind: "name", cell: (each) => <RowLink href={link("topics", "topics", each.name)} name={each.name} /> },
  {
    title: t("Partitions"),
    sort: "partitions",
    kind: "number",
    cell: (each) => <>{each.unavailablePartitions > 0 && <span class="tag warn">{t("{count} unavailable", { count: count(each.unavailablePartitions) })}</span>}{count(each.partitions)}</>,
  },
  { title: t("Replicas"), sort: "replicas", kind: "number", cell: (each) => each.replicas },
  { title: t("Records"), sort: "records", kind: "number", cell: (each) => count(each.records) },
  { title: t("Size"), sort: "bytes", kind: "number", cell: (each) => bytes(each.bytes) },
  { title: t("Groups"), sort: "groups", kind: "number", cell: (each) => (each.groups < 0 ? "–" : count(each.groups)) },
  ...lagColumns<Topic>((each) => each.groups > 0),
];

function List() {
  const [openDialog, setOpenDialog] = useState(false);
  return (
    <>
      <PolledList total={(n) => pluralize(n, "topic")} search={t("Find topics")} noMatch={t("No topic matches the search.")} read={topicApi.list} columns={COLUMNS} keyOf={(each) => each.name} empty={<FirstTopic />}>
        {live.canWrite && <button type="button" onClick={() => setOpenDialog(true)}>{t("New topic…")}</button>}
      </PolledList>
      {openDialog && <NewTopic close={() => setOpenDialog(false)} />}
    </>
  );
}

function FirstTopic() {
  const address = live.overview?.addresses.kafka;
  const port = address === undefined ? "9092" : new URL(address.replace(/^\w+:/, "http:")).port || "9092";
  return (
    <>
      <p>{t("No topics. Applications create their own topics: point a Kafka client at this address.")}</p>
      <pre tabIndex={0}>{`bootstrap.servers=${location.hostname}:${port}`}</pre>
    </>
  );
}

/** Parses one `name=value` per line. All values are strings. */
function settingsOf(lines: string): Record<string, string> {
  return Object.fromEntries(
    lines
      .split("\n")
      .filter((line) => line.trim() !== "")
      .map((line) => {
        const at = line.indexOf("=");
        return at < 0 ? [line.trim(), ""] : [line.slice(0, at).trim(), line.slice(at + 1).trim()];
      }),
  );
}

const EXAMPLE = "retention.ms=86400000";

function NewTopic({ close }: { close: () => void }) {
  return (
    <Dialog
      title={t("New topic")}
      action={t("Create")}
      close={close}
      run={async (fields) => {
        const name = textOf(fields, "name");
        await topicApi.create(name, {
          partitions: Number(textOf(fields, "partitions")),
          replicationFactor: Number(textOf(fields, "factor")),
          settings: settingsOf(textOf(fields, "settings")),
        });
        location.hash = link("topics", "topics", name);
      }}
    >
      <Field label={t("Name")} name="name" required />
      <Field label={t("Partitions")} name="partitions" type="number" value={1} min={1} required />
      <Field label={t("Replication factor")} name="factor" type="number" value={3} min={1} required note={t("1, 3 or 5; 2 gives 3, and 4 gives 5. A cluster with fewer nodes keeps fewer replicas.")} />
      <Field label={t("Settings")} name="settings" rows={3} placeholder={EXAMPLE} note={t("name=value, one per line")} />
    </Dialog>
  );
}
