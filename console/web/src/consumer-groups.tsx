import { useRef, useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { SortableHeading, Pager, pageOf, useListControls, useScrollToTop } from "./paging";
import { Plot } from "./plot";
import { perSecond } from "./queues";
import { Search, onRowKeyDown } from "./search";
import { useRateSamples } from "./rate-samples";
import { plainText, Text } from "./text";
import { StatusMessage } from "./status-message";
import { type Group as GroupSummary, type GroupDetails, type Reset, topicApi } from "./topic-api";

const POLL_INTERVAL_MS = 2_000;

const ORDERS = {
  name: (each: GroupSummary) => each.name,
  state: (each: GroupSummary) => each.state,
  protocol: (each: GroupSummary) => each.protocol,
};

export function Groups() {
  const list = useListControls("name");
  const { value: groups, problem } = usePolled("groups", topicApi.groups, 0, POLL_INTERVAL_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (groups === null) {
    return null;
  }
  if (groups.length === 0) {
    return <p class="panel notice">No consumer groups. A group appears when a consumer with a group.id reads a topic.</p>;
  }
  const page = pageOf(groups, list.part, (each) => [each.name], ORDERS);
  return (
    <>
      <div class="title">
        <p>{pluralize(groups.length, "consumer group")}</p>
        <Search label="Find a group" value={list.part.name} onInput={list.find} />
      </div>
      {page.found === 0 ? (
        <p class="panel notice list">No group name matches the search.</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="name">Group</SortableHeading>
                  <SortableHeading list={list} by="state">State</SortableHeading>
                  <SortableHeading list={list} by="protocol">Protocol</SortableHeading>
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
          <Pager page={page} goToPage={list.goToPage} />
        </div>
      )}
    </>
  );
}

/** Shows a consumer group's offsets, lag and members. */
export function Group({ name }: { name: string }) {
  useScrollToTop();
  useLive();
  const { value: group, notFound, problem } = usePolled("group " + name, () => topicApi.group(name), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState(false);
  const [statusText, setStatusText] = useState("");
  const total = (of: (position: GroupDetails["positions"][number]) => number) =>
    group === null ? null : group.positions.reduce((sum, each) => sum + of(each), 0);
  const lagSamples = useRateSamples(total((each) => each.lag), group);
  const offsetSamples = useRateSamples(total((each) => each.offset), group);
  return (
    <div class="listing">
      <a class="up" href={linkBack("topics", "groups")}>
        All consumer groups
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {group !== null && !notFound && group.positions.length > 0 && live.canWrite && (
          <button type="button" onClick={() => setOpenDialog(true)}>
            Reset offsets…
          </button>
        )}
      </div>
      <StatusMessage text={statusText} />
      {notFound ? (
        <p class="panel notice">This group does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        group !== null && (
          <>
            <div class="plots">
              <Plot title="Lag" hint="Records that the group has not read yet" history={lagSamples} value={(s) => s.figure} format={count} minScale={10} />
              <Plot title="Consumed" hint="Rate at which the committed offsets advance" history={offsetSamples} value={(s) => s.perS} format={perSecond} minScale={1} />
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

function Offsets({ group }: { group: GroupDetails }) {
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

function Members({ group }: { group: GroupDetails }) {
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

interface ResetOffsetsProps {
  group: GroupDetails;
  onResult: (what: string) => void;
  close: () => void;
}

/** Resets a group's offsets after a preview of the changes. */
function ResetOffsetsDialog({ group, onResult, close }: ResetOffsetsProps) {
  const [plan, setPlan] = useState<{ topic: string; to: string; reset: Reset } | null>(null);
  const planned = useRef(false);
  const topics = [...new Set(group.positions.map((each) => each.topic))];
  if (plan !== null) {
    return (
      <Dialog
        key="move"
        title={"Reset offsets of " + plainText(group.name)}
        action="Reset"
        danger
        close={close}
        run={async () => {
          await topicApi.resetGroup(group.name, plan.topic, plan.to, false);
          onResult(`The offsets of ${plainText(group.name)} in ${plainText(plan.topic)} were reset.`);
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
      title={"Reset offsets of " + plainText(group.name)}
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
      <Choice label="Topic" name="topic" value={topics[0]} choices={Object.fromEntries(topics.map((each) => [each, plainText(each)]))} />
      <Field
        label="Reset to"
        name="to"
        value="earliest"
        suggestions={["earliest", "latest"]}
        required
        note="earliest, latest, an offset, or a time such as 2026-12-24T18:00:00Z. Stop the group's members first."
      />
    </Dialog>
  );
}
