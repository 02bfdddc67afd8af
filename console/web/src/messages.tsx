import { Fragment } from "preact";
import { useEffect, useState } from "preact/hooks";
import { api, type Queue, type QueuedMessage } from "./api";
import { DeadLetterTag } from "./dead-letters";
import { errorMessage } from "./dialog";
import { bytes, count, dateTime, timeOfDay } from "./format";
import { setViewParams, useHashLocation } from "./hash-router";
import { t } from "./i18n";
import { WholePayload } from "./payload-viewer";
import { onRowKeyDown } from "./search";
import { FieldTable, Text } from "./text";

const SHOWN_BYTES = 16 << 10;
const ENVELOPE_FIELDS = new Set(["position", "exchange", "routingKey", "redelivered", "returns", "bytes", "headers", "payload", "encoding", "truncated", "id", "decoded"]);

interface PeekResult {
  atMs: number;
  items: QueuedMessage[];
  /** The search text. `looked` is the number of messages scanned. */
  find: string;
  looked: number;
}

/**
 * Peeks at the next messages of a queue without consuming or marking them. It reads payloads, so it
 * runs only on request, and again when `epoch` increases.
 */
export function Messages({ queue, epoch, move }: { queue: Queue; epoch: number; move: MessageProps["move"] }) {
  const [result, setResult] = useState<PeekResult | null>(null);
  const [limit, setLimit] = useState(10);
  const [problem, setProblem] = useState("");
  const [open, setOpen] = useState<ReadonlySet<number>>(new Set());
  const [find, setFind] = useState(useHashLocation().params.get("containing") ?? "");
  const [busy, setBusy] = useState(false);
  const peek = async (event?: SubmitEvent) => {
    event?.preventDefault();
    setViewParams({ containing: find }, false);
    setBusy(true);
    try {
      const { items, looked } = await api.peek(queue.vhost, queue.name, limit, SHOWN_BYTES, find);
      setResult({ atMs: Date.now(), items, find, looked });
      setOpen(new Set());
      setProblem("");
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
    setBusy(false);
  };
  useEffect(() => void (result !== null && peek()), [epoch]);
  const toggle = (at: number) => {
    const next = new Set(open);
    if (!next.delete(at)) {
      next.add(at);
    }
    setOpen(next);
  };
  return (
    <section aria-label={t("Messages")} class="messages">
      <form class="title" onSubmit={peek}>
        <h2>
          {t("Messages")}
          <small>{result === null ? "" : t("as of {time}", { time: timeOfDay(result.atMs) })}</small>
        </h2>
        <label>
          {t("peek|Next")}{" "}
          <select value={limit} onChange={(event) => setLimit(Number(event.currentTarget.value))}>
            {[1, 10, 50, 100].map((each) => (
              <option key={each} value={each}>
                {each}
              </option>
            ))}
          </select>
        </label>
        <label>
          {t("containing")}{" "}
          <input
            type="search"
            value={find}
            placeholder={t("any")}
            autocomplete="off"
            spellcheck={false}
            onInput={(event) => setFind(event.currentTarget.value)}
          />
        </label>
        <button type="submit" disabled={busy}>
          {result === null ? t("Peek") : t("Peek again")}
        </button>
      </form>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      {result === null ? (
        <p class="panel notice">{t("Peeking does not consume messages, mark them as redelivered, or affect consumers.")}</p>
      ) : result.items.length === 0 ? (
        <p class="panel notice">
          {result.find === ""
            ? t("No messages are ready.")
            : result.looked < queue.ready
              ? t("None of the next {count} messages contains “{find}” in its payload, key or headers; later messages were not searched.", { count: count(result.looked), find: result.find })
              : t("None of the next {count} messages contains “{find}” in its payload, key or headers.", { count: count(result.looked), find: result.find })}
        </p>
      ) : (
        <>
        {result.find !== "" && (
          <p class="faint">
            {result.items.length === 1
              ? t("1 message of the next {count} contains “{find}”.", { count: count(result.looked), find: result.find })
              : t("{count} messages of the next {total} contain “{find}”.", { count: count(result.items.length), total: count(result.looked), find: result.find })}
          </p>
        )}
        <div class="panel scroll">
          <table class="stacks" onKeyDown={onRowKeyDown}>
            <thead>
              <tr>
                <th scope="col" class="number">#</th>
                <th scope="col">{t("Payload")}</th>
                <th scope="col">{t("Exchange")}</th>
                <th scope="col">{t("Routing key")}</th>
                <th scope="col" class="number">{t("Size")}</th>
              </tr>
            </thead>
            <tbody>
              {result.items.map((each, at) => (
                <Message key={each.id} queue={queue} move={move} message={each} open={open.has(at)} toggle={() => toggle(at)} />
              ))}
            </tbody>
          </table>
        </div>
        </>
      )}
    </section>
  );
}

interface MessageProps {
  queue: Queue;
  /** Absent if messages cannot be moved out of the queue. */
  move: ((message: QueuedMessage) => void) | undefined;
  message: QueuedMessage;
  open: boolean;
  toggle: () => void;
}

function Message({ queue, move, message, open, toggle }: MessageProps) {
  return (
    <Fragment>
      <tr>
        <td class="number">{count(message.position)}</td>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>
            <span>
              {message.decoded !== undefined ? (
                <Text value={JSON.stringify(message.decoded)} max={100} />
              ) : message.encoding === "base64" ? (
                <span class="faint">{t("{size} of binary data", { size: bytes(message.bytes) })}</span>
              ) : (
                <Text value={message.payload} max={100} />
              )}
            </span>
          </button>
          {message.redelivered && <span class="tag">{t("redelivered")}</span>}
          <DeadLetterTag message={message} />
        </th>
        <td class="name" data-label={t("exchange")}>{message.exchange === "" ? <span class="faint">{t("default")}</span> : <Text value={message.exchange} />}</td>
        <td class="name" data-label={t("key")}>{message.routingKey === "" ? <span class="faint">{t("none")}</span> : <Text value={message.routingKey} />}</td>
        <td class="number">{bytes(message.bytes)}</td>
      </tr>
      {open && (
        <tr class="more-of">
          <td colSpan={5}>
            <MessageDetails queue={queue} move={move} message={message} />
          </td>
        </tr>
      )}
    </Fragment>
  );
}

function MessageDetails({ queue, move, message }: Pick<MessageProps, "queue" | "move" | "message">) {
  const properties: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(message)) {
    if (!ENVELOPE_FIELDS.has(name)) {
      properties[name] = name === "timestamp" ? `${dateTime(Number(value) * 1_000)} (${String(value)})` : value;
    }
  }
  if (message.returns > 0) {
    properties[t("requeued")] = t("{count} times", { count: count(message.returns) });
  }
  const headers = message.headers ?? {};
  return (
    <div class="whole">
      <WholePayload title={t("Payload")} start={message} load={() => api.wholeMessage(queue.vhost, queue.name, message.id)}>
        {({ decoded }) => decoded !== undefined && <FieldTable fields={decoded} typed />}
      </WholePayload>
      <div>
        {move !== undefined && <div class="buttons"><button type="button" onClick={() => move(message)}>{t("Move this message…")}</button></div>}
        <h3>{t("Properties")}</h3>
        {Object.keys(properties).length === 0 ? <p class="faint">{t("none")}</p> : <FieldTable fields={properties} />}
        <h3>{t("Headers")}</h3>
        {Object.keys(headers).length === 0 ? <p class="faint">{t("none")}</p> : <FieldTable fields={headers} typed />}
      </div>
    </div>
  );
}
