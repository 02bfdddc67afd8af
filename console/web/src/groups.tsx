import { useRef, useState } from "preact/hooks";
import { link, linkBack } from "./address";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { count, counted } from "./format";
import { useFollowed } from "./followed";
import { live, useLive } from "./live";
import { Heading, Pager, partOf, usePart, useTop } from "./pages";
import { Plot } from "./plot";
import { perSecond } from "./queues";
import { Search, walkRows } from "./search";
import { useSeen } from "./seen";
import { plain, Text } from "./text";
import { Told } from "./told";
import { type Group as Listed, type OneGroup, type Reset, topicApi } from "./topic-api";

const EVERY_MS = 2_000;

const ORDERS = {
  name: (each: Listed) => each.name,
  state: (each: Listed) => each.state,
  protocol: (each: Listed) => each.protocol,
};

export function Groups() {
  const list = usePart("name");
  const { value: groups, problem } = useFollowed("groups", topicApi.groups, 0, EVERY_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (groups === null) {
    return null;
  }
  if (groups.length === 0) {
    return <p class="panel notice">No consumer groups. A group appears when a consumer with a group.id reads a topic.</p>;
  }
  const page = partOf(groups, list.part, (each) => [each.name], ORDERS);
  return (
    <>
      <div class="title">
        <p>{counted(groups.length, "consumer group")}</p>
        <Search label="Find a group" value={list.part.name} onInput={list.find} />
      </div>
      {page.found === 0 ? (
        <p class="panel notice list">No group name matches the search.</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={walkRows}>
              <thead>
                <tr>
                  <Heading list={list} by="name">Group</Heading>
                  <Heading list={list} by="state">State</Heading>
                  <Heading list={list} by="protocol">Protocol</Heading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <tr key={each.name}>
                    <th scope="row" class="name">
                      <a data-row class="row" href={link("topics", "groups", each.name)}>
                        <Text value={each.name} />
                      </a>
                    </th>
                    <td data-label="state">{each.state}</td>
                    <td data-label="protocol">{each.protocol}</td>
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

/** Shows a consumer group's offsets, lag and members. */
export function Group({ name }: { name: string }) {
  useTop();
  useLive();
  const { value: group, gone, problem } = useFollowed("group " + name, () => topicApi.group(name), 0, EVERY_MS);
  const [asked, setAsked] = useState(false);
  const [told, setTold] = useState("");
  const total = (of: (position: OneGroup["positions"][number]) => number) =>
    group === null ? null : group.positions.reduce((sum, each) => sum + of(each), 0);
  const waiting = useSeen(total((each) => each.lag), group);
  const read = useSeen(total((each) => each.offset), group);
  return (
    <div class="listing">
      <a class="up" href={linkBack("topics", "groups")}>
        All consumer groups
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {group !== null && !gone && group.positions.length > 0 && live.mayChange && (
          <button type="button" onClick={() => setAsked(true)}>
            Reset offsets…
          </button>
        )}
      </div>
      <Told text={told} />
      {gone ? (
        <p class="panel notice">This group does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        group !== null && (
          <>
            <div class="plots">
              <Plot title="Lag" hint="Records that the group has not read yet" history={waiting} value={(s) => s.figure} format={count} atLeast={10} />
              <Plot title="Consumed" hint="Rate at which the committed offsets advance" history={read} value={(s) => s.perS} format={perSecond} atLeast={1} />
            </div>
            <Positions group={group} />
            <Members group={group} />
            {asked && <Elsewhere group={group} tell={setTold} close={() => setAsked(false)} />}
          </>
        )
      )}
    </div>
  );
}

function Positions({ group }: { group: OneGroup }) {
  if (group.positions.length === 0) {
    return <p class="panel notice">The group has no committed offsets.</p>;
  }
  return (
    <div class="panel scroll">
      <table class="stacks">
        <thead>
          <tr>
            <th scope="col">Topic</th>
            <th scope="col" class="number">Partition</th>
            <th scope="col" class="number">Committed offset</th>
            <th scope="col" class="number">End offset</th>
            <th scope="col" class="number">Lag</th>
          </tr>
        </thead>
        <tbody>
          {group.positions.map((each) => (
            <tr key={each.topic + "/" + each.partition}>
              <th scope="row" class="name">
                <a href={link("topics", "topics", each.topic)}>
                  <Text value={each.topic} />
                </a>
              </th>
              <td class="number" data-label="partition">{each.partition}</td>
              <td class="number" data-label="committed offset">{count(each.offset)}</td>
              <td class="number" data-label="end offset">{count(each.end)}</td>
              <td class={each.lag > 0 && group.members.length === 0 ? "number warn" : "number"} data-label="lag">{count(each.lag)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Members({ group }: { group: OneGroup }) {
  return (
    <>
      <h2>Members</h2>
      {group.members.length === 0 ? (
        <p class="panel notice">The group has no active members.</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">Client</th>
                <th scope="col">Address</th>
                <th scope="col">Member ID</th>
              </tr>
            </thead>
            <tbody>
              {group.members.map((each) => (
                <tr key={each.id}>
                  <th scope="row" class="name">
                    <Text value={each.client} />
                  </th>
                  <td data-label="address">
                    <Text value={each.host} />
                  </td>
                  <td class="name" data-label="id">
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

interface ElsewhereProps {
  group: OneGroup;
  tell: (what: string) => void;
  close: () => void;
}

/** Resets a group's offsets after a preview of the changes. */
function Elsewhere({ group, tell, close }: ElsewhereProps) {
  const [plan, setPlan] = useState<{ topic: string; to: string; reset: Reset } | null>(null);
  const planned = useRef(false);
  const topics = [...new Set(group.positions.map((each) => each.topic))];
  if (plan !== null) {
    return (
      <Dialog
        key="move"
        title={"Reset offsets of " + plain(group.name)}
        action="Reset"
        danger
        close={close}
        run={async () => {
          await topicApi.resetGroup(group.name, plan.topic, plan.to, false);
          tell(`The offsets of ${plain(group.name)} in ${plain(plan.topic)} were reset.`);
        }}
      >
        <p>
          Topic <Text value={plan.topic} />:
        </p>
        <ul>
          {plan.reset.partitions.map((each) => (
            <li key={each.partition}>
              partition {each.partition}: from {count(each.from)} to {count(each.to)}
            </li>
          ))}
        </ul>
      </Dialog>
    );
  }
  return (
    <Dialog
      key="plan"
      title={"Reset offsets of " + plain(group.name)}
      action="Preview"
      close={() => {
        if (!planned.current) {
          close();
        }
      }}
      run={async (fields) => {
        const topic = textOf(fields, "topic");
        const to = textOf(fields, "to").trim();
        const reset = await topicApi.resetGroup(group.name, topic, to, true);
        planned.current = true;
        setPlan({ topic, to, reset });
      }}
    >
      <Choice label="Topic" name="topic" value={topics[0]} choices={Object.fromEntries(topics.map((each) => [each, plain(each)]))} />
      <Field
        label="Reset to"
        name="to"
        value="earliest"
        offers={["earliest", "latest"]}
        required
        note="earliest, latest, an offset, or a time such as 2026-12-24T18:00:00Z. Stop the group's members first."
      />
    </Dialog>
  );
}
