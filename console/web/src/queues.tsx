import { useState } from "preact/hooks";
import { link } from "./address";
import { api, type Queue } from "./api";
import { bytes, count, counted, figure } from "./format";
import { useFollowed } from "./followed";
import { live, useLive } from "./live";
import { NewQueue } from "./new-queue";
import { Heading, Pager, usePart, Vhosts } from "./pages";
import { SpanTitle, usePast } from "./past";
import { Plot } from "./plot";
import { Search, walkRows } from "./search";
import { Text } from "./text";
import { Told } from "./told";

const EVERY_MS = 1_000;

export const perSecond = (n: number) => figure(n) + "/s";

/** Lists the queues of a virtual host with their current stats. */
export function Queues({ vhost }: { vhost: string }) {
  const { overview } = useLive();
  const past = usePast();
  const [asked, setAsked] = useState(false);
  const [told, setTold] = useState("");
  const list = usePart("name");
  const { value: page, gone, problem } = useFollowed(
    "queues " + JSON.stringify([vhost, list.part]),
    () => api.queues(vhost, list.part),
    0,
    EVERY_MS,
  );
  return (
    <div class="listing">
      <div class="title">
        <h1>Queues</h1>
        {overview !== null && (
          <p>
            {counted(overview.messaging.queues, "queue")}, {counted(overview.messaging.consumers, "consumer")},{" "}
            {counted(overview.messaging.ready, "message")} ready
          </p>
        )}
        <Vhosts page={["queues"]} vhost={vhost} />
        <Search label="Find a queue" value={list.part.name} onInput={list.find} />
        {live.mayChange && !gone && (
          <button type="button" onClick={() => setAsked(true)}>
            New queue…
          </button>
        )}
      </div>
      {asked && <NewQueue vhost={vhost} tell={setTold} close={() => setAsked(false)} />}
      <Told text={told} />
      <SpanTitle />
      <div class="plots four">
        <Plot
          title="Ready"
          hint="Messages ready for delivery in all queues"
          {...past}
          value={(s) => s.ready}
          format={count}
          atLeast={10}
        />
        <Plot
          title="Unacked"
          hint="Messages delivered but not yet acknowledged"
          {...past}
          value={(s) => s.unacked}
          format={count}
          atLeast={10}
        />
        <Plot
          title="Published"
          hint="Messages accepted by queues; a message routed to three queues counts three times"
          {...past}
          value={(s) => s.publishedPerS}
          format={perSecond}
          atLeast={1}
        />
        <Plot
          title="Delivered"
          hint="Messages delivered to consumers"
          {...past}
          value={(s) => s.deliveredPerS}
          format={perSecond}
          atLeast={1}
        />
      </div>
      {gone ? (
        <p class="panel notice">This virtual host does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.total === 0 ? (
        <FirstQueue />
      ) : page.found === 0 ? (
        <p class="panel notice list">No queue name matches the search.</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={walkRows}>
              <thead>
                <tr>
                  <Heading list={list} by="name">Queue</Heading>
                  <Heading list={list} by="type">Type</Heading>
                  <Heading list={list} by="ready" number>Ready</Heading>
                  <Heading list={list} by="unacked" number>Unacked</Heading>
                  <Heading list={list} by="bytes" number>Size</Heading>
                  <Heading list={list} by="consumers" number>Consumers</Heading>
                  <Heading list={list} by="publishRate" number>Published</Heading>
                  <Heading list={list} by="deliverRate" number>Delivered</Heading>
                  <Heading list={list} by="ackRate" number>Acked</Heading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Row key={each.name} queue={each} />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} turn={list.turn} />
        </div>
      )}
    </div>
  );
}

function Row({ queue }: { queue: Queue }) {
  return (
    <tr>
      <th scope="row" class="name">
        <a data-row class="row" href={link("queues", queue.vhost, queue.name)}>
          <Text value={queue.name} />
        </a>
        <Tags queue={queue} />
      </th>
      <td>{queue.type}</td>
      <td class="number" data-label="ready">{count(queue.ready)}</td>
      <td class={number(queue.unacked)} data-label="unacked">{count(queue.unacked)}</td>
      <td class={number(queue.bytes)} data-label="size">{bytes(queue.bytes)}</td>
      <td class={queue.consumers === 0 && queue.ready > 0 && queue.type !== "stream" ? "number warn" : number(queue.consumers)} data-label="consumers">{count(queue.consumers)}</td>
      <td class={number(queue.publishRate)} data-label="published">{perSecond(queue.publishRate)}</td>
      <td class={number(queue.deliverRate)} data-label="delivered">{perSecond(queue.deliverRate)}</td>
      <td class={number(queue.ackRate)} data-label="acked">{perSecond(queue.ackRate)}</td>
    </tr>
  );
}

/** Returns a number cell's classes. Narrow screens hide cells that are zero. */
function number(n: number): string {
  return n === 0 ? "number nil" : "number";
}

/** Tags for a queue's non-default state and properties. */
export function Tags({ queue }: { queue: Queue }) {
  return (
    <>
      {queue.state === "down" && (
        <span class="tag warn" title="Its raft group is out of service. The queue accepts no requests, and its stats are the last known values.">
          down
        </span>
      )}
      {!queue.durable && <span class="tag">not durable</span>}
      {queue.autoDelete && <span class="tag">auto-delete</span>}
      {queue.exclusive && <span class="tag">exclusive</span>}
      {queue.policy !== "" && (
        <span class="tag">
          policy <Text value={queue.policy} />
        </span>
      )}
    </>
  );
}

function FirstQueue() {
  const address = live.overview?.addresses.amqp;
  const port = address === undefined ? "5672" : new URL(address).port || "5672";
  return (
    <div class="panel notice list">
      <p>No queues. Applications declare their own queues: point a RabbitMQ client at this address.</p>
      <pre tabIndex={0}>{`spring.rabbitmq.addresses=amqp://${location.hostname}:${port}`}</pre>
    </div>
  );
}
