import { useState } from "preact/hooks";
import { link, linkBack } from "./address";
import { Dialog } from "./dialog";
import { Field, textOf } from "./forms";
import { bytes, count, counted } from "./format";
import { useFollowed } from "./followed";
import { Group, Groups } from "./groups";
import { live, useLive } from "./live";
import { Heading, Pager, partOf, usePart, useTop } from "./pages";
import { Plot } from "./plot";
import { perSecond } from "./queues";
import { Records } from "./records";
import { Search, walkRows } from "./search";
import { useSeen } from "./seen";
import { FieldTable, plain, Text } from "./text";
import { type OneTopic, type Topic, topicApi } from "./topic-api";

const EVERY_MS = 2_000;
const TABS = { topics: "Topics", groups: "Consumer groups" };

/** Shows Kafka topics and consumer groups. */
export function Topics({ names }: { names: string[] }) {
  const [tab = "", second = ""] = names;
  if (second !== "") {
    return tab === "groups" ? <Group key={second} name={second} /> : <OneTopicPage key={second} name={second} />;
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
  const list = usePart("name");
  const [asked, setAsked] = useState(false);
  const { value: topics, problem } = useFollowed("topics", topicApi.list, 0, EVERY_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (topics === null) {
    return null;
  }
  // Internal topics are listed only if the search starts with an underscore.
  const own = topics.filter((each) => !each.name.startsWith("__") || list.part.name.trim().startsWith("_"));
  const page = partOf(own, list.part, (each) => [each.name], ORDERS);
  return (
    <>
      <div class="title">
        <p>{counted(own.length, "topic")}</p>
        <Search label="Find a topic" value={list.part.name} onInput={list.find} />
        {live.mayChange && (
          <button type="button" onClick={() => setAsked(true)}>
            New topic…
          </button>
        )}
      </div>
      {asked && <NewTopic close={() => setAsked(false)} />}
      {page.total === 0 ? (
        <FirstTopic />
      ) : page.found === 0 ? (
        <p class="panel notice list">No topic name matches the search.</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={walkRows}>
              <thead>
                <tr>
                  <Heading list={list} by="name">Topic</Heading>
                  <Heading list={list} by="partitions" number>Partitions</Heading>
                  <Heading list={list} by="records" number>Records</Heading>
                  <Heading list={list} by="bytes" number>Size</Heading>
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
                    <td class="number" data-label="partitions">{count(each.partitions)}</td>
                    <td class="number" data-label="records">{count(each.records)}</td>
                    <td class="number" data-label="size">{bytes(each.bytes)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} turn={list.turn} />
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
        await topicApi.put(name, { partitions: Number(textOf(fields, "partitions")), settings: settingsOf(textOf(fields, "settings")) });
        location.hash = link("topics", "topics", name);
      }}
    >
      <Field label="Name" name="name" required />
      <Field label="Partitions" name="partitions" type="number" value={1} min={1} required />
      <Field label="Settings" name="settings" rows={3} placeholder={EXAMPLE} note="name=value, one per line" />
    </Dialog>
  );
}

type Asked = "" | "change" | "delete";

function OneTopicPage({ name }: { name: string }) {
  useTop();
  useLive();
  const { value: topic, gone, problem } = useFollowed("topic " + name, () => topicApi.one(name), 0, EVERY_MS);
  const [asked, setAsked] = useState<Asked>("");
  const ends = topic === null ? null : topic.partitions.reduce((sum, each) => sum + (each.end ?? 0), 0);
  const written = useSeen(ends, topic);
  const close = () => setAsked("");
  return (
    <div class="listing">
      <a class="up" href={linkBack("topics", "topics")}>
        All topics
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {topic !== null && !gone && live.mayChange && (
          <div class="buttons">
            <button type="button" onClick={() => setAsked("change")}>
              Edit…
            </button>
            <button type="button" class="danger" onClick={() => setAsked("delete")}>
              Delete…
            </button>
          </div>
        )}
      </div>
      {gone ? (
        <p class="panel notice">This topic does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        topic !== null && (
          <>
            <div class="plots">
              <Plot title="Produced" hint="Records written by producers" history={written} value={(s) => s.perS} format={perSecond} atLeast={1} />
            </div>
            <Partitions topic={topic} />
            {live.mayChange && <Records topic={topic} />}
            <h2>Settings</h2>
            <FieldTable fields={topic.settings} />
            {asked === "change" && <Change topic={topic} close={close} />}
          </>
        )
      )}
      {asked === "delete" && (
        <Dialog
          title={"Delete topic " + plain(name)}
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

function Partitions({ topic }: { topic: OneTopic }) {
  const shown = (n: number | null, form = count) => (n === null ? "–" : form(n));
  return (
    <div class="panel scroll">
      <table>
        <thead>
          <tr>
            <th scope="col" class="number">Partition</th>
            <th scope="col" class="number">Start offset</th>
            <th scope="col" class="number">End offset</th>
            <th scope="col" class="number">Size</th>
          </tr>
        </thead>
        <tbody>
          {topic.partitions.map((each) => (
            <tr key={each.partition}>
              <th scope="row" class="number">{each.partition}</th>
              <td class="number">{shown(each.start)}</td>
              <td class="number">{shown(each.end)}</td>
              <td class="number">{shown(each.bytes, bytes)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Change({ topic, close }: { topic: OneTopic; close: () => void }) {
  const before = topic.changed;
  const lines = Object.entries(before).map(([name, value]) => `${name}=${value}`);
  return (
    <Dialog
      title={"Edit topic " + plain(topic.name)}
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
