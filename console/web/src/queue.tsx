import { useState } from "preact/hooks";
import { DeadLetterWarning } from "./dead-letters";
import { link, linkBack } from "./hash-router";
import { api, type Consumer, type Fields, type Policy, type Queue as QueueInfo, type QueuedMessage } from "./api";
import { Bindings } from "./bindings";
import { Dialog, InputError } from "./dialog";
import { ago, bytes, count, pluralize, span } from "./format";
import { textOf } from "./forms";
import { fromNode, t, tx } from "./i18n";
import { MoveMessages } from "./move-messages";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { Messages } from "./messages";
import { Tile } from "./page-parts";
import { FIRST_PAGE, useListControls, useScrollToTop } from "./paging";
import { PolicyForm } from "./policies";
import { Publish } from "./publish";
import { QueuePlots } from "./queue-plots";
import { perSecond, Tags } from "./queues";
import { FieldTable, Text, plainText } from "./text";
import { StatusMessage } from "./status-message";
import { literalOf } from "./typed-values";

const POLL_INTERVAL_MS = 1_000;
const SLOW_POLL_INTERVAL_MS = 3_000;

type OpenDialog = "" | "limits" | "purge" | "delete" | "move" | "publish";

/** Shows a queue with its stats, messages and actions. */
export function Queue({ vhost, name }: { vhost: string; name: string }) {
  useScrollToTop();
  useLive();
  const { value: queue, notFound, problem } = usePolled(`queue ${vhost}/${name}`, () => api.queue(vhost, name), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<OpenDialog>("");
  const [statusText, setStatusText] = useState("");
  const [movedMessage, setMovedMessage] = useState<QueuedMessage>();
  const [changes, setChanges] = useState(0);
  const close = () => setOpenDialog("");
  const onMessagesChanged = (what: string) => {
    setStatusText(what);
    setChanges((n) => n + 1);
  };
  const move = (message?: QueuedMessage) => {
    setMovedMessage(message);
    setOpenDialog("move");
  };
  const canWrite = live.canWrite;
  return (
    <div class="listing">
      <a class="up" href={linkBack("queues", vhost)}>
        {t("All queues")}
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {queue !== null && (
          <p>
            {fromNode(queue.type)}
            <Tags queue={queue} />
          </p>
        )}
        {queue !== null && canWrite && !notFound && (
          <div class="buttons">
            <button type="button" onClick={() => setOpenDialog("publish")}>
              {t("Publish…")}
            </button>
            {!queue.exclusive && (
              <>
                <button type="button" onClick={() => setOpenDialog("limits")}>
                  {t("Edit limits…")}
                </button>
                {queue.type !== "stream" && (
                  <>
                    <button type="button" onClick={() => move()}>
                      {t("Move messages…")}
                    </button>
                    <button type="button" class="danger" onClick={() => setOpenDialog("purge")}>
                      {t("Purge…")}
                    </button>
                  </>
                )}
                <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
                  {t("Delete…")}
                </button>
              </>
            )}
          </div>
        )}
      </div>
      <StatusMessage text={statusText} />
      {notFound || problem !== "" ? (
        <p class="panel notice">{problem || t("This queue does not exist.")}</p>
      ) : (
        queue !== null && (
          <>
            <DeadLetterWarning queue={queue} />
            <Tiles queue={queue} />
            <QueuePlots current={queue} />
            <div class="columns">
              <Consumers queue={queue} />
              <BindingsOf queue={queue} onResult={setStatusText} />
              <Replicas queue={queue} />
              <Settings queue={queue} />
            </div>
            {canWrite && <Messages queue={queue} epoch={changes} move={queue.exclusive || queue.type === "stream" ? undefined : move} />}
          </>
        )
      )}
      {openDialog === "publish" && queue !== null && (
        <Publish vhost={vhost} exchange="" routingKey={name} onResult={onMessagesChanged} close={close} />
      )}
      {openDialog === "limits" && queue !== null && <Limits queue={queue} onResult={setStatusText} close={close} />}
      {openDialog === "purge" && queue !== null && (
        <Dialog
          title={t("Purge queue")}
          action={t("Purge")}
          danger
          close={close}
          run={async () => {
            const { messages } = await api.purgeQueue(vhost, name);
            if (messages === 0) {
              throw new InputError(t("No messages are ready."));
            }
            onMessagesChanged(t("{messages} purged.", { messages: pluralize(messages, "message") }));
          }}
        >
          <p>
            {tx("{readyMessages} in the queue {name} will be deleted. Unacked messages are kept.", { readyMessages: pluralize(queue.ready, "ready message"), name: <Text value={name} /> })}
          </p>
        </Dialog>
      )}
      {openDialog === "delete" && queue !== null && (
        <Dialog
          title={t("Delete queue")}
          action={t("Delete")}
          danger
          close={close}
          run={async () => {
            await api.deleteQueue(vhost, name);
            location.hash = linkBack("queues", vhost);
          }}
        >
          <p>
            {tx("The queue {name} will be deleted with its bindings and {messages}.", { name: <Text value={name} />, messages: pluralize(queue.ready + queue.unacked, "message") })}
            {queue.consumers > 0 && <> {t("{consumers} will be cancelled.", { consumers: pluralize(queue.consumers, "consumer") })}</>}
          </p>
          {!!queue.deadLetterSources?.length && <p class="banner warn">{tx("It may receive the dead letters of {queues}.", { queues: <Text value={queue.deadLetterSources.join(", ")} /> })}</p>}
        </Dialog>
      )}
      {openDialog === "move" && queue !== null && <MoveMessages queue={queue} message={movedMessage} onResult={onMessagesChanged} close={close} />}
    </div>
  );
}

function Tiles({ queue }: { queue: QueueInfo }) {
  const isUnconsumed = queue.ready > 0 && queue.consumers === 0 && queue.type !== "stream";
  return (
    <dl class="tiles panel">
      <Tile name={t("Ready")} value={count(queue.ready)} note={lag(queue)} />
      <Tile name={t("Unacked")} value={count(queue.unacked)} />
      <Tile name={t("Size")} value={bytes(queue.bytes)} />
      <Tile name={t("Consumers")} value={count(queue.consumers)} warn={isUnconsumed} />
      <Tile name={t("Published")} value={perSecond(queue.publishRate)} note={t("{count} total", { count: count(queue.published) })} />
      <Tile name={t("Acked")} value={perSecond(queue.ackRate)} note={t("{count} total", { count: count(queue.acked) })} />
      {queue.type !== "stream" && <Tile name={t("Redelivered")} value={count(queue.redelivered)} />}
      {queue.endOffset !== undefined && <Tile name={t("Next offset")} value={count(queue.endOffset)} />}
      {queue.duplicates > 0 && <Tile name={t("Duplicates")} value={count(queue.duplicates)} note={t("dropped")} />}
    </dl>
  );
}

/**
 * Estimates when the backlog will be empty at the current rates. A stream keeps consumed messages.
 */
function lag(queue: QueueInfo): string {
  if (queue.type === "stream") {
    return t("retained");
  }
  const gain = queue.deliverRate - queue.publishRate;
  if (queue.ready === 0 || queue.consumers === 0) {
    return "";
  }
  return gain > 0.01 ? t("empty in {duration}", { duration: ago((queue.ready / gain) * 1_000) }) : t("not shrinking");
}

function Consumers({ queue }: { queue: QueueInfo }) {
  const { value } = usePolled(
    `consumers ${queue.vhost}/${queue.name}`,
    () => api.consumers(queue.vhost, queue.name, FIRST_PAGE),
    0,
    SLOW_POLL_INTERVAL_MS,
  );
  if (value === null) {
    return null;
  }
  const stream = queue.type === "stream";
  return (
    <section class="queue-consumers" aria-label={t("Consumers")}>
      <h2>
        {t("Consumers")}
        <small>{value.found > value.items.length && t("the first {count} of {total}", { count: value.items.length, total: count(value.found) })}</small>
      </h2>
      {value.items.length === 0 ? (
        <p class="panel notice">{t("This queue has no consumers.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="consumers">
            <thead>
              <tr>
                <th scope="col">{t("Client")}</th>
                <th scope="col">{t("Tag")}</th>
                <th scope="col" class="number">{t("Prefetch")}</th>
                <th scope="col" class="number" title={t("Delivered on its channel and not acknowledged")}>{t("Unacked")}</th>
                {stream && (
                  <>
                    <th scope="col" class="number" title={t("Offset of the next message to deliver")}>{t("Next offset")}</th>
                    <th scope="col" class="number" title={t("Stream messages not yet delivered to this consumer")}>{t("Lag")}</th>
                  </>
                )}
              </tr>
            </thead>
            <tbody>
              {value.items.map((each, at) => (
                <ConsumerRow key={at} consumer={each} stream={stream} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}

function ConsumerRow({ consumer, stream }: { consumer: Consumer; stream: boolean }) {
  return (
    <tr>
      <th scope="row" class="name">
        <a href={link("connections", consumer.connection)}>
          <Text value={consumer.client || consumer.connectionName} />
        </a>
        <span class="faint">
          {tx("channel {channel}, user {user}", { channel: consumer.channel, user: <Text value={consumer.user} /> })}
        </span>
      </th>
      <td class="name">
        <Text value={consumer.tag} />
        {consumer.exclusive && <span class="tag">{t("exclusive")}</span>}
        {!consumer.active && <span class="tag">{t("standby")}</span>}
      </td>
      <td class="number">{consumer.prefetch === 0 ? t("no limit") : count(consumer.prefetch)}</td>
      <td class="number">{consumer.autoAck ? t("auto-ack") : count(consumer.channelUnacked)}</td>
      {stream && (
        <>
          <td class="number">{consumer.nextOffset === undefined ? "–" : count(consumer.nextOffset)}</td>
          <td class="number">{consumer.lag === undefined ? "–" : count(consumer.lag)}</td>
        </>
      )}
    </tr>
  );
}

function BindingsOf({ queue, onResult }: { queue: QueueInfo; onResult: (what: string) => void }) {
  const list = useListControls("", "bindings-");
  const { value } = usePolled(
    `bindings to ${queue.vhost}/${queue.name} ${list.part.page}`,
    () => api.bindingsTo(queue.vhost, queue.name, false, list.part),
    0,
    POLL_INTERVAL_MS,
  );
  return value === null ? null : (
    <Bindings
      vhost={queue.vhost}
      title={t("Bindings")}
      none={t("No bindings. Only the default exchange routes to this queue, by its name.")}
      bindings={value}
      goToPage={list.goToPage}
      other="source"
      onResult={onResult}
      {...(queue.exclusive ? {} : { bind: { destination: queue.name, toExchange: false } })}
    />
  );
}

/** Shows the queue's leader and replicas in a cluster. */
function Replicas({ queue }: { queue: QueueInfo }) {
  const members = queue.members;
  if (members === undefined) {
    return null;
  }
  const down = members.filter((node) => !(queue.online ?? []).includes(node));
  return (
    <section aria-label={t("Replicas")}>
      <h2>{t("Replicas")}</h2>
      <div class="panel">
        <FieldTable
          fields={{
            [t("leader")]: queue.leader ?? t("none"),
            [t("replicas")]: members.join(", "),
            ...(down.length === 0 ? {} : { [t("down")]: down.join(", ") }),
          }}
        />
      </div>
    </section>
  );
}

function Settings({ queue }: { queue: QueueInfo }) {
  const settings = labelSettings(queue.settings ?? {});
  const declared = queue.arguments;
  const policies = {
    ...(queue.policy === "" ? {} : { [t("policy")]: queue.policy }),
    ...(queue.operatorPolicy === "" ? {} : { [t("operator policy")]: queue.operatorPolicy }),
  };
  const nothing = Object.keys({ ...settings, ...declared, ...policies }).length === 0;
  return (
    <section aria-label={t("Settings")}>
      <h2>{t("Settings")}</h2>
      {nothing ? (
        <p class="panel notice">{t("No limits, dead-lettering or arguments.")}</p>
      ) : (
        <div class="panel">
          {Object.keys(settings).length > 0 && <FieldTable fields={settings} />}
          {Object.keys(policies).length > 0 && <FieldTable fields={policies} />}
          {Object.keys(declared).length > 0 && (
            <>
              <p class="caption">{t("Declared arguments")}</p>
              <FieldTable fields={declared} typed />
            </>
          )}
        </div>
      )}
    </section>
  );
}

const LIMITS: Record<string, [string, (n: number) => string]> = {
  messageTtlMs: [t("Message TTL"), exactDuration],
  expiresMs: [t("Expires when unused for"), exactDuration],
  maxLength: [t("Max length (ready messages)"), count],
  maxBytes: [t("Max length (ready bytes)"), (n) => bytes(n)],
  maxPriority: [t("Max priority"), count],
  deliveryLimit: [t("Delivery limit"), (n) => pluralize(n, "failed delivery", "failed deliveries")],
  maxAgeMs: [t("Max age"), exactDuration],
  consumerTimeoutMs: [t("Consumer timeout"), (n) => (n === 0 ? t("no limit") : exactDuration(n))],
};

const SETTING_LABELS: Record<string, string> = {
  overflow: t("Overflow behaviour"),
  deadLetterExchange: t("Dead letter exchange"),
  deadLetterRoutingKey: t("Dead letter routing key"),
  singleActiveConsumer: t("Single active consumer"),
};

/** Formats a duration exactly: `3 s`, not `3.0 s`. */
function exactDuration(ms: number): string {
  return ms % 1_000 !== 0 || ms === 0 ? t("{count} ms", { count: count(ms) }) : span(ms);
}

/** Labels and formats the effective settings. An unknown setting keeps its API name. */
function labelSettings(settings: NonNullable<QueueInfo["settings"]>): Record<string, unknown> {
  const labelled: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(settings)) {
    const limit = LIMITS[name];
    if (limit !== undefined && typeof value === "number") {
      labelled[limit[0]] = limit[1](value);
    } else {
      labelled[SETTING_LABELS[name] ?? name] = name === "deadLetterExchange" && value === "" ? t("(default)") : value;
    }
  }
  return labelled;
}

/** Creates or edits a policy for this queue only, because a queue's arguments are immutable. */
function Limits({ queue, onResult, close }: { queue: QueueInfo; onResult: (what: string) => void; close: () => void }) {
  const { value: policies } = usePolled("policies of " + queue.vhost, () => api.policies(queue.vhost), 0);
  if (policies === null) {
    return null;
  }
  const pattern = `^${queue.name.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")}$`;
  const present = policies.find((each) => !each.operator && each.name === queue.policy);
  const own = present?.pattern === pattern;
  const policy: Partial<Policy> = own
    ? present
    : { name: freeName(queue.name, policies), pattern, applyTo: "queues", priority: (present?.priority ?? 0) + 1, definition: present?.definition ?? {} };
  const about = own
    ? t("This policy applies only to this queue.")
    : present === undefined
      ? t("A queue's arguments cannot change, so this creates a policy for this queue only. If both set a limit, the lower one applies.")
      : t("The policy {name} also applies to other queues. The new policy starts as a copy of it and takes precedence for this queue only.", { name: plainText(present.name) });
  const effect = async (name: string) => {
    const applied = await api.queue(queue.vhost, queue.name).catch(() => null);
    return applied === null || [applied.policy, applied.operatorPolicy].includes(name)
      ? ""
      : t("It does not apply to this queue: the queue's type does not support one of its settings, or another policy takes precedence.");
  };
  const check = (definition: Fields) => rejectOverridden(queue, policy.definition ?? {}, definition);
  return <PolicyForm vhost={queue.vhost} policy={policy} about={about} check={check} loss={(fields) => lossOf(queue, fields)} effect={effect} onResult={onResult} close={close} />;
}

/** Describes the stored messages that the limits in the form would remove. */
function lossOf({ type, ready, bytes: size, settings }: QueueInfo, fields: FormData): string {
  const limit = (name: string) => (type === "stream" && name !== "max-length-bytes" ? Infinity : Number(textOf(fields, name) || Infinity));
  const dropsOldest = !textOf(fields, "overflow").startsWith("reject");
  if (dropsOldest && limit("max-length") < ready) {
    return t("This limit removes {messages} at once. Without a dead letter exchange, they are lost.", { messages: pluralize(ready - limit("max-length"), "ready message") });
  }
  return ready > 0 && ((dropsOldest && limit("max-length-bytes") < size) || limit("message-ttl") < (settings?.messageTtlMs ?? Infinity))
    ? t("This limit can remove up to {messages} at once. Without a dead letter exchange, they are lost.", { messages: pluralize(ready, "ready message") })
    : "";
}

/** Fails if a declared argument would take precedence over a setting that the user has changed. */
function rejectOverridden({ type, arguments: declared }: QueueInfo, before: Fields, definition: Fields) {
  for (const [name, value] of Object.entries(definition)) {
    const argument = declared["x-" + name];
    const isPolicyFirst = type === "stream" || (type === "quorum" && name === "overflow");
    const isOverridden = typeof argument === "string" ? argument !== value : typeof argument === "number" && typeof value === "number" && argument < value;
    if (isOverridden && !isPolicyFirst && value !== before[name]) {
      throw new InputError(t("The queue was declared with {argument}, which takes precedence over a policy. Only a new queue can have another value.", { argument: plainText(`x-${name}=${literalOf(argument)}`) }));
    }
  }
}

/** Returns an unused policy name based on the queue's name, so that no policy is overwritten. */
function freeName(queue: string, policies: Policy[]): string {
  const taken = new Set(policies.map((each) => each.name));
  let name = queue;
  for (let n = 2; taken.has(name); n++) {
    name = `${queue}-${n}`;
  }
  return name;
}
