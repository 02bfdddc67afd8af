import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, type Queue } from "./api";
import { bytes, count, figure, pluralize, rateOf } from "./format";
import { clauses, fromNode, t, tx } from "./i18n";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { NewQueue } from "./new-queue";
import { SortableHeading, Pager, useListControls, VhostSelector } from "./paging";
import { QueuePlots } from "./queue-plots";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 1_000;

export const perSecond = (n: number) => rateOf(figure(n));

/** Lists the queues of a virtual host with their current stats. */
export function Queues({ vhost }: { vhost: string }) {
  useLive();
  const [openDialog, setOpenDialog] = useState(false);
  const [statusText, setStatusText] = useState("");
  const list = useListControls("name");
  const { value: page, notFound, problem } = usePolled(
    "queues " + JSON.stringify([vhost, list.part]),
    () => api.queues(vhost, list.part),
    0,
    POLL_INTERVAL_MS,
  );
  return (
    <div class="listing">
      <div class="title">
        <h1>{t("Queues")}</h1>
        {page !== null && (
          <p>
            {clauses(pluralize(page.total, "queue"), pluralize(page.totals.consumers, "consumer"), t("{messages} ready", { messages: pluralize(page.totals.ready, "message") }))}
          </p>
        )}
        <VhostSelector page={["queues"]} vhost={vhost} />
        <Search label={t("Find a queue")} value={list.part.name} onInput={list.find} />
        {live.canWrite && !notFound && (
          <button type="button" onClick={() => setOpenDialog(true)}>
            {t("New queue…")}
          </button>
        )}
      </div>
      {openDialog && <NewQueue vhost={vhost} onResult={setStatusText} close={() => setOpenDialog(false)} />}
      <StatusMessage text={statusText} />
      <QueuePlots current={page?.totals} />
      {notFound ? (
        <p class="panel notice">{t("This virtual host does not exist.")}</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.total === 0 ? (
        <FirstQueue />
      ) : page.found === 0 ? (
        <p class="panel notice list">{t("No queue name matches the search.")}</p>
      ) : (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="name">{t("Queue")}</SortableHeading>
                  <SortableHeading list={list} by="type">{t("Type")}</SortableHeading>
                  <SortableHeading list={list} by="ready" number>{t("Ready")}</SortableHeading>
                  <SortableHeading list={list} by="unacked" number>{t("Unacked")}</SortableHeading>
                  <SortableHeading list={list} by="bytes" number>{t("Size")}</SortableHeading>
                  <SortableHeading list={list} by="consumers" number>{t("Consumers")}</SortableHeading>
                  <SortableHeading list={list} by="publishRate" number>{t("Published")}</SortableHeading>
                  <SortableHeading list={list} by="deliverRate" number>{t("Delivered")}</SortableHeading>
                  <SortableHeading list={list} by="ackRate" number>{t("Acked")}</SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Row key={each.name} queue={each} />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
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
      <td>{fromNode(queue.type)}</td>
      <td class="number" data-label={t("ready")}>{count(queue.ready)}</td>
      <td class={number(queue.unacked)} data-label={t("unacked")}>{count(queue.unacked)}</td>
      <td class={number(queue.bytes)} data-label={t("size")}>{bytes(queue.bytes)}</td>
      <td class={queue.consumers === 0 && queue.ready > 0 && queue.type !== "stream" ? "number warn" : number(queue.consumers)} data-label={t("consumers")}>{count(queue.consumers)}</td>
      <td class={number(queue.publishRate)} data-label={t("published")}>{perSecond(queue.publishRate)}</td>
      <td class={number(queue.deliverRate)} data-label={t("delivered")}>{perSecond(queue.deliverRate)}</td>
      <td class={number(queue.ackRate)} data-label={t("acked")}>{perSecond(queue.ackRate)}</td>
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
        <span class="tag warn" title={t("Its raft group is out of service. The queue accepts no requests, and its stats are the last known values.")}>
          {t("down")}
        </span>
      )}
      {queue.deadLetterProblem !== undefined && <span class="tag warn">{t("dead letters reach no queue")}</span>}
      {!queue.durable && <span class="tag">{t("not durable")}</span>}
      {queue.autoDelete && <span class="tag">{t("auto-delete")}</span>}
      {queue.exclusive && <span class="tag">{t("exclusive")}</span>}
      {queue.policy !== "" && (
        <span class="tag">
          {tx("policy {policy}", { policy: <Text value={queue.policy} /> })}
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
      <p>{t("No queues. Applications declare their own queues: point a RabbitMQ client at this address.")}</p>
      <pre tabIndex={0}>{`spring.rabbitmq.addresses=amqp://${location.hostname}:${port}`}</pre>
    </div>
  );
}
