import { useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { Dialog } from "./dialog";
import { Field, textOf } from "./forms";
import { bytes, count, pluralize } from "./format";
import { usePolled } from "./polling";
import { Group, Groups } from "./consumer-groups";
import { live, useLive } from "./live";
import { SortableHeading, Pager, pageOf, useListControls, useScrollToTop } from "./paging";
import { Plot } from "./plot";
import { perSecond } from "./queues";
import { Records } from "./records";
import { Search, onRowKeyDown } from "./search";
import { useRateSamples } from "./rate-samples";
import { FieldTable, plainText, Text } from "./text";
import { type TopicDetails, type Topic, topicApi } from "./topic-api";

const POLL_INTERVAL_MS = 2_000;
const TABS = { topics: "Topics", groups: "Consumer groups" };

/** Shows Kafka topics and consumer groups. */
export function Topics({ names }: { names: string[] }) {
  const [tab = "", second = ""] = names;
  if (second !== "") {
    return tab === "groups" ? <Group key={second} name={second} /> : <TopicPage key={second} name={second} />;
  }
  const shown = tab === "groups" ? tab : "topics";
  return (
    <>
      <div class="title">
        <h1>Topics</h1>
      </div>
      <nav class="tabs" aria-label="Topics and consumer groups">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={linkBack("topics", name)} aria-current={name === shown ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      {shown === "groups" ? <Groups /> : <List />}
    </>
  );
}

const ORDERS = {
  name: (each: Topic) => each.name,
  partitions: (each: Topic) => each.partitions,
  records: (each: Topic) => each.records,
  bytes: (each: Topic) => each.bytes,
};

function List() {
  useLive();
  const list = useListControls("name");
  const [openDialog, setOpenDialog] = useState(false);
  const { value: topics, problem } = usePolled("topics", topicApi.list, 0, POLL_INTERVAL_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (topics === null) {
    return null;
  }
  // Internal topics are listed only if the search starts with an underscore.
  const own = topics.filter((each) => !each.name.startsWith("__") || list.part.name.trim().startsWith("_"));
  const page = pageOf(own, list.part, (each) => [each.name], ORDERS);
  return (
    <>
      <div class="title">
        <p>{pluralize(own.length, "topic")}</p>
        <Search label="Find a topic" value={list.part.name} onInput={list.find} />
        {live.canWrite && (
          <button type="button" onClick={() => setOpenDialog(true)}>
            New topic…
          </button>
        )}
      </div>
      {openDialog && <NewTopic close={() => setOpenDialog(false)} />}
      {page.total === 0 ? (
        <FirstTopic />
      ) : page.found === 0 ? (
        <p class="panel notice list">No topic name matches the search.</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="name">Topic</SortableHeading>
                  <SortableHeading list={list} by="partitions" number>Partitions</SortableHeading>
                  <SortableHeading list={list} by="records" number>Records</SortableHeading>
                  <SortableHeading list={list} by="bytes" number>Size</SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <tr key={each.name}>
                    <th scope="row" class="name">
                      <a data-row class="row" href={link("topics", "topics", each.name)}>
                        <Text value={each.name} />
                      </a>
                    </th>
                    <td class="number" data-label="partitions">
                      {count(each.partitions)}
                      {each.unavailablePartitions > 0 && ` (${count(each.unavailablePartitions)} unavailable)`}
                    </td>
                    <td class="number" data-label="records">{count(each.records)}</td>
                    <td class="number" data-label="size">{bytes(each.bytes)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
        </div>
      )}
    </>
  );
}

function FirstTopic() {
  const address = live.overview?.addresses.kafka;
  const port = address === undefined ? "9092" : new URL(address.replace(/^\w+:/, "http:")).port || "9092";
  return (
    <div class="panel notice list">
      <p>No topics. Applications create their own topics: point a Kafka client at this address.</p>
      <pre tabIndex={0}>{`bootstrap.servers=${location.hostname}:${port}`}</pre>
    </div>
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
      title="New topic"
      action="Create"
      close={close}
      run={async (fields) => {
        const name = textOf(fields, "name");
        await topicApi.put(name, {
          partitions: Number(textOf(fields, "partitions")),
          replicationFactor: Number(textOf(fields, "factor")),
          settings: settingsOf(textOf(fields, "settings")),
        });
        location.hash = link("topics", "topics", name);
      }}
    >
      <Field label="Name" name="name" required />
      <Field label="Partitions" name="partitions" type="number" value={1} min={1} required />
      <Field label="Replication factor" name="factor" type="number" value={3} min={1} required note="1, 3 or 5; 2 gives 3, and 4 gives 5" />
      <Field label="Settings" name="settings" rows={3} placeholder={EXAMPLE} note="name=value, one per line" />
    </Dialog>
  );
}

type OpenDialog = "" | "change" | "delete";

function TopicPage({ name }: { name: string }) {
  useScrollToTop();
  useLive();
  const { value: topic, notFound, problem } = usePolled("topic " + name, () => topicApi.one(name), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<OpenDialog>("");
  const ends = topic === null || topic.partitions.some((each) => each.end === null) ? null : topic.partitions.reduce((sum, each) => sum + (each.end ?? 0), 0);
  const written = useRateSamples(ends, topic);
  const close = () => setOpenDialog("");
  return (
    <div class="listing">
      <a class="up" href={linkBack("topics", "topics")}>
        All topics
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {topic !== null && !notFound && live.canWrite && (
          <div class="buttons">
            <button type="button" onClick={() => setOpenDialog("change")}>
              Edit…
            </button>
            <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
              Delete…
            </button>
          </div>
        )}
      </div>
      {notFound ? (
        <p class="panel notice">This topic does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        topic !== null && (
          <>
            <div class="plots">
              <Plot title="Produced" hint="Records written by producers" history={written} value={(s) => s.perS} format={perSecond} minScale={1} />
            </div>
            <Partitions topic={topic} />
            {live.canWrite && <Records topic={topic} />}
            <h2>Settings</h2>
            <FieldTable fields={topic.settings} />
            {openDialog === "change" && <EditTopicDialog topic={topic} close={close} />}
          </>
        )
      )}
      {openDialog === "delete" && (
        <Dialog
          title={"Delete topic " + plainText(name)}
          action="Delete"
          danger
          close={close}
          run={async () => {
            await topicApi.remove(name);
            location.hash = link("topics");
          }}
        >
          <p>All its records, and the offsets that consumer groups have committed for it, will be deleted.</p>
        </Dialog>
      )}
    </div>
  );
}

function Partitions({ topic }: { topic: TopicDetails }) {
  const shown = (n: number | null, formatter = count) => (n === null ? "–" : formatter(n));
  return (
    <div class="panel scroll">
      <table>
        <thead>
          <tr>
            <th scope="col" class="number">Partition</th>
            <th scope="col" class="number">Start offset</th>
            <th scope="col" class="number">End offset</th>
            <th scope="col" class="number">Size</th>
            <th scope="col" class="number">Leader</th>
            <th scope="col">Replicas</th>
            <th scope="col">In sync</th>
          </tr>
        </thead>
        <tbody>
          {topic.partitions.map((each) => (
            <tr key={each.partition}>
              <th scope="row" class="number">{each.partition}</th>
              <td class="number">{shown(each.start)}</td>
              <td class="number">{shown(each.end)}</td>
              <td class="number">{shown(each.bytes, bytes)}</td>
              <td class="number">{each.leader < 0 ? "none" : each.leader}</td>
              <td>{each.replicas.join(", ")}</td>
              <td>{each.inSyncReplicas.join(", ")}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function EditTopicDialog({ topic, close }: { topic: TopicDetails; close: () => void }) {
  const before = topic.changed;
  const lines = Object.entries(before).map(([name, value]) => `${name}=${value}`);
  return (
    <Dialog
      title={"Edit topic " + plainText(topic.name)}
      action="Save"
      close={close}
      run={async (fields) => {
        await topicApi.put(topic.name, {
          partitions: Number(textOf(fields, "partitions")),
          settings: settingsOf(textOf(fields, "settings")),
        });
      }}
    >
      <Field
        label="Partitions"
        name="partitions"
        type="number"
        value={topic.partitions.length}
        min={topic.partitions.length}
        required
        note="Can only be increased. Adding partitions changes which partition a key maps to."
      />
      <Field label="Settings" name="settings" rows={4} value={lines.join("\n")} placeholder={EXAMPLE} note="name=value, one per line; omitted settings are unchanged" />
    </Dialog>
  );
}
