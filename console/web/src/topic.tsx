import { useState } from "preact/hooks";
import { api } from "./api";
import { requireUnchanged } from "./api/call";
import { unchanged } from "./api/errors";
import type { Partition, TopicSetting } from "./api/schema";
import { Groups } from "./consumer-groups";
import { type Column, DataTable } from "./data-table";
import { Dialog } from "./dialog";
import { bytes, count, pluralize, span } from "./format";
import { Field, textOf } from "./forms";
import { link, linkBack } from "./hash-router";
import { fromNode, t, tx } from "./i18n";
import { Acls } from "./kafka-access";
import { live, useLive } from "./live";
import { Facts, ResourceHeading, Tabs } from "./page-parts";
import { pageOf, useListControls, useScrollToTop } from "./paging";
import { Plot } from "./plot";
import { usePolled } from "./polling";
import { perSecond } from "./queues";
import { useRateSamples } from "./rate-samples";
import { Records } from "./records";
import { Search } from "./search";
import { Text, plainText } from "./text";
import { type TopicDetails, topicApi } from "./topic-api";

const POLL_INTERVAL_MS = 2_000;

const recordsOf = (each: Partition) => (each.end === null || each.start === null ? null : each.end - each.start);
const shown = (n: number | null, format = count) => (n === null ? "–" : format(n));
const isUnderReplicated = (each: Partition) => each.inSyncReplicas.length < each.replicas.length;

/** Returns null if a partition is unavailable. */
function total(topic: TopicDetails | null, of: (partition: Partition) => number | null): number | null {
  return topic === null || topic.partitions.some((each) => of(each) === null) ? null : topic.partitions.reduce((sum, each) => sum + of(each)!, 0);
}

/** Shows one topic. */
export function TopicPage({ name, tab }: { name: string; tab: string }) {
  useScrollToTop();
  useLive();
  const [epoch, setEpoch] = useState(0);
  const { value: topic, notFound, problem } = usePolled("topic " + name, () => topicApi.one(name), epoch, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<"" | "grow" | "delete">("");
  const written = useRateSamples(total(topic, (each) => each.end), topic);
  const stored = useRateSamples(total(topic, (each) => each.bytes), topic);
  const close = () => setOpenDialog("");
  const tabs = { ...(live.canWrite && { records: t("Records") }), partitions: t("Partitions"), consumers: t("Consumers"), settings: t("Settings"), ...(live.isAdmin && { acls: t("ACLs") }) };
  const current = Object.hasOwn(tabs, tab) ? tab : Object.keys(tabs)[0]!;
  return (
    <>
      <ResourceHeading name={name} up={linkBack("topics", "topics")} upLabel={t("All topics")}>
        {topic !== null && !notFound && live.canWrite && (
          <>
            <button type="button" onClick={() => setOpenDialog("grow")}>{t("Add partitions…")}</button>
            <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>{t("Delete…")}</button>
          </>
        )}
      </ResourceHeading>
      {(notFound || problem !== "") && <p class="panel notice">{problem || t("This topic does not exist.")}</p>}
      {topic !== null && !notFound && (
        <>
          <Summary topic={topic} rate={written.at(-1)?.perS ?? null} />
          <Tabs titles={tabs} current={current} href={(each) => linkBack("topics", "topics", name, each)} />
          {current === "records" && <Records key={topic.id} topic={topic} />}
          {current === "partitions" && (
            <>
              <div class="plots">
                <Plot title={t("Produced")} hint={t("Records written by producers")} history={written} value={(s) => s.perS} format={perSecond} minScale={1} />
                <Plot title={t("Size")} hint={t("Bytes in one replica of each partition")} history={stored} value={(s) => s.figure} format={bytes} minScale={1024} inBytes />
              </div>
              <Partitions topic={topic} />
            </>
          )}
          {current === "consumers" && <Groups topic={name} />}
          {current === "settings" && <Settings topic={topic} changed={() => setEpoch(epoch + 1)} />}
          {current === "acls" && <Acls topic={name} />}
          {openDialog === "grow" && (
            <Dialog title={t("Add partitions to {name}", { name: plainText(name) })} action={t("Add")} close={close} run={async (fields) => void (await topicApi.update(name, { partitions: Number(textOf(fields, "partitions")) }))}>
              <Field label={t("New total")} name="partitions" type="number" value={topic.partitions.length + 1} min={topic.partitions.length + 1} required note={t("This cannot be undone, and changes which partition a key maps to.")} />
            </Dialog>
          )}
        </>
      )}
      {openDialog === "delete" && (
        <Dialog
          title={t("Delete topic {name}", { name: plainText(name) })}
          action={t("Delete")}
          danger
          close={close}
          run={async () => {
            await topicApi.remove(name);
            location.hash = linkBack("topics", "topics");
          }}
        >
          <p>{t("All its records, and the offsets that consumer groups have committed for it, will be deleted.")}</p>
        </Dialog>
      )}
    </>
  );
}

function Summary({ topic, rate }: { topic: TopicDetails; rate: number | null }) {
  const offline = topic.partitions.filter((each) => each.end === null).length;
  const behind = topic.partitions.filter(isUnderReplicated).length;
  const replicas = Math.min(topic.replicationFactor, ...topic.partitions.map((each) => each.replicas.length));
  const policy = topic.settings["cleanup.policy"] ?? "";
  const limits = ["retention.ms", "retention.bytes"].map((key) => inUnits(key, topic.settings[key] ?? "")).filter((each) => each !== "");
  return (
    <Facts
      tiles
      values={{
        [t("Records")]: <>{shown(total(topic, recordsOf))}{policy.includes("compact") && <small>{t("before compaction")}</small>}</>,
        [t("Size")]: shown(total(topic, (each) => each.bytes), bytes),
        [t("Produced")]: shown(rate, perSecond),
        [t("Partitions")]: <>{count(topic.partitions.length)}{offline > 0 && <small class="bad">{t("{count} unavailable", { count: count(offline) })}</small>}</>,
        [t("Replicas")]: <>{replicas}{replicas < topic.replicationFactor && <small>{t("up to {replicationFactor} with more nodes", { replicationFactor: topic.replicationFactor })}</small>}{behind > 0 && <small class="bad">{t("{count} under-replicated", { count: count(behind) })}</small>}</>,
        [t("Retention")]: <>{(policy.includes("delete") && limits.join(", ")) || t("unlimited")}{policy.includes("compact") && <small>{t("compacted")}</small>}</>,
      }}
    />
  );
}

const PARTITION_ORDERS = {
  partition: (each: Partition) => each.partition,
  leader: (each: Partition) => each.leader,
  records: (each: Partition) => recordsOf(each) ?? -1,
  bytes: (each: Partition) => each.bytes ?? -1,
};

function Partitions({ topic }: { topic: TopicDetails }) {
  const list = useListControls("partition");
  const { value: cluster } = usePolled("cluster", api.cluster, 0);
  const nameOf = (node: number) => cluster?.nodes.find((each) => each.node === node)?.name || t("node {node}", { node });
  const largest = Math.max(1, ...topic.partitions.map((each) => each.bytes ?? 0));
  const columns: Column<Partition>[] = [
    { title: t("Partition"), sort: "partition", cell: (each) => each.partition },
    { title: t("Leader"), sort: "leader", cell: (each) => (each.leader < 0 ? <span class="status bad">{t("none")}</span> : <a href={link("nodes")}>{nameOf(each.leader)}</a>) },
    {
      title: t("Replicas"),
      cell: (each) =>
        each.replicas.map((node) => {
          const isInSync = each.inSyncReplicas.includes(node);
          return <span key={node} class={isInSync ? "replica status ok" : "replica status bad"}>{isInSync ? nameOf(node) : t("{node} (out of sync)", { node: nameOf(node) })}</span>;
        }),
    },
    { title: t("Start offset"), kind: "number", cell: (each) => shown(each.start) },
    { title: t("End offset"), kind: "number", cell: (each) => shown(each.end) },
    { title: t("Records"), sort: "records", kind: "number", cell: (each) => shown(recordsOf(each)) },
    {
      title: t("Size"),
      sort: "bytes",
      kind: "number",
      cell: (each) => (
        <span class="lease">
          {shown(each.bytes, bytes)}
          <span class="gauge"><span style={{ width: `${(100 * (each.bytes ?? 0)) / largest}%` }} /></span>
        </span>
      ),
    },
  ];
  return <DataTable page={pageOf(topic.partitions, list.part, () => [], PARTITION_ORDERS)} list={list} columns={columns} keyOf={(each) => each.partition} />;
}

/** Formats a setting that is a duration or a size; empty for any other, and for "no limit". */
function inUnits(key: string, value: string): string {
  if (!/^\d{1,15}$/.test(value)) {
    return "";
  }
  return key.endsWith(".ms") ? span(Number(value)) : key.endsWith(".bytes") ? bytes(Number(value)) : "";
}

function Settings({ topic, changed }: { topic: TopicDetails; changed: () => void }) {
  const list = useListControls("changed");
  const { value: settings } = usePolled("topic settings", topicApi.settings, 0);
  const [edit, setEdit] = useState<{ setting: TopicSetting; reset: boolean; seen: string } | null>(null);
  const isChanged = (each: TopicSetting) => Object.hasOwn(topic.changed, each.name);
  const valueOf = (each: TopicSetting) => topic.settings[each.name] ?? "";
  const columns: Column<TopicSetting>[] = [
    { title: t("Setting"), sort: "name", kind: "name", cell: (each) => <>{each.name}<small class="below">{fromNode(each.description)}</small></> },
    {
      title: t("Value"),
      cell: (each) => (
        <>
          <span class="setting"><Text value={valueOf(each)} max={40} /></span>
          {isChanged(each) && <span class="tag accent">{t("changed")}</span>}
          <small class="below">{inUnits(each.name, valueOf(each))}</small>
        </>
      ),
    },
    {
      title: "",
      cell: (setting) =>
        live.canWrite && (
          <div class="buttons">
            {isChanged(setting) && <button type="button" aria-label={t("Reset {name}", { name: setting.name })} onClick={() => setEdit({ setting, reset: true, seen: valueOf(setting) })}>{t("Reset…")}</button>}
            <button type="button" aria-label={t("Edit {name}", { name: setting.name })} onClick={() => setEdit({ setting, reset: false, seen: valueOf(setting) })}>{t("Edit…")}</button>
          </div>
        ),
    },
  ];
  const page = pageOf(settings ?? [], list.part, (each) => [each.name], { name: (each) => each.name, changed: (each) => (isChanged(each) ? 0 : 1) });
  return (
    <>
      <div class="title toolbar">
        <p>{pluralize(Object.keys(topic.changed).length, "changed setting")}</p>
        <Search label={t("Find settings")} value={list.part.name} onInput={list.find} />
      </div>
      <DataTable page={page} list={list} columns={columns} keyOf={(each) => each.name} />
      {edit !== null && (
        <Dialog
          title={edit.reset ? t("Reset {name}", { name: edit.setting.name }) : t("Edit {name}", { name: edit.setting.name })}
          action={edit.reset ? t("Reset") : t("Save")}
          close={() => setEdit(null)}
          run={async (fields) => {
            const key = edit.setting.name;
            const value = textOf(fields, "value").trim();
            const current = await topicApi.one(topic.name);
            requireUnchanged({ [key]: edit.seen }, current.settings);
            if (!edit.reset && value === current.changed[key]) {
              throw unchanged();
            }
            await topicApi.update(topic.name, edit.reset ? { reset: [key] } : { settings: { [key]: value } });
            changed();
          }}
        >
          <p>{fromNode(edit.setting.description)}</p>
          <p>{tx("Default: {defaultValue}", { defaultValue: <Text value={edit.setting.defaultValue} /> })} <small>{inUnits(edit.setting.name, edit.setting.defaultValue)}</small></p>
          {!edit.reset && <Field label={t("Value")} name="value" value={edit.seen} suggestions={edit.setting.choices} />}
        </Dialog>
      )}
    </>
  );
}
