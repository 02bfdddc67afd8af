import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { api, type Queue, type QueuedMessage } from "./api";
import { errorMessage } from "./dialog";
import { bytes, count, pluralize, dateTime, timeOfDay } from "./format";
import { onRowKeyDown } from "./search";
import { indented } from "./json";
import { FieldTable, Payload, Text } from "./text";

const SHOWN_BYTES = 16 << 10;
const ENVELOPE_FIELDS = new Set(["position", "exchange", "routingKey", "redelivered", "returns", "bytes", "headers", "payload", "encoding", "truncated"]);

interface PeekResult {
  atMs: number;
  items: QueuedMessage[];
  /** The search text. `looked` is the number of messages scanned. */
  find: string;
  looked: number;
}

/**
 * Peeks at the next messages of a queue without consuming or marking them. It reads payloads, so it
 * runs only on request.
 */
export function Messages({ queue }: { queue: Queue }) {
  const [result, setResult] = useState<PeekResult | null>(null);
  const [limit, setLimit] = useState(10);
  const [problem, setProblem] = useState("");
  const [open, setOpen] = useState<ReadonlySet<number>>(new Set());
  const [find, setFind] = useState("");
  const [busy, setBusy] = useState(false);
  const peek = async (event: SubmitEvent) => {
    event.preventDefault();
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
  const toggle = (at: number) => {
    const next = new Set(open);
    if (!next.delete(at)) {
      next.add(at);
    }
    setOpen(next);
  };
  return (
    <section aria-label="Messages" class="messages">
      <form class="title" onSubmit={peek}>
        <h2>
          Messages
          <small>{result === null ? "" : `as of ${timeOfDay(result.atMs)}`}</small>
        </h2>
        <label>
          Next{" "}
          <select value={limit} onChange={(event) => setLimit(Number(event.currentTarget.value))}>
            {[1, 10, 50, 100].map((each) => (
              <option key={each} value={each}>
                {each}
              </option>
            ))}
          </select>
        </label>
        <label>
          containing{" "}
          <input
            type="search"
            value={find}
            placeholder="any"
            autocomplete="off"
            spellcheck={false}
            onInput={(event) => setFind(event.currentTarget.value)}
          />
        </label>
        <button type="submit" disabled={busy}>
          {result === null ? "Peek" : "Peek again"}
        </button>
      </form>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      {result === null ? (
        <p class="panel notice">Peeking does not consume messages, mark them as redelivered, or affect consumers.</p>
      ) : result.items.length === 0 ? (
        <p class="panel notice">
          {result.find === ""
            ? "No messages are ready."
            : `None of the next ${count(result.looked)} messages contains “${result.find}” in its payload, key or headers${result.looked < queue.ready ? "; later messages were not searched" : ""}.`}
        </p>
      ) : (
        <>
        {result.find !== "" && (
          <p class="faint">
            {pluralize(result.items.length, "message")} of the next {count(result.looked)} {result.items.length === 1 ? "contains" : "contain"} “{result.find}”.
          </p>
        )}
        <div class="panel scroll">
          <table class="stacks" onKeyDown={onRowKeyDown}>
            <thead>
              <tr>
                <th scope="col" class="number">#</th>
                <th scope="col">Payload</th>
                <th scope="col">Exchange</th>
                <th scope="col">Routing key</th>
                <th scope="col" class="number">Size</th>
              </tr>
            </thead>
            <tbody>
              {result.items.map((each, at) => (
                <Message key={at} message={each} open={open.has(at)} toggle={() => toggle(at)} />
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
  message: QueuedMessage;
  open: boolean;
  toggle: () => void;
}

function Message({ message, open, toggle }: MessageProps) {
  return (
    <Fragment>
      <tr>
        <td class="number">{count(message.position)}</td>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>
            <span>
              {message.encoding === "base64" ? (
                <span class="faint">{bytes(message.bytes)} of binary data</span>
              ) : (
                <Text value={message.payload} max={100} />
              )}
            </span>
          </button>
          {message.redelivered && <span class="tag">redelivered</span>}
          {message.headers?.["x-death"] !== undefined && <span class="tag warn">dead letter</span>}
        </th>
        <td class="name" data-label="exchange">{message.exchange === "" ? <span class="faint">default</span> : <Text value={message.exchange} />}</td>
        <td class="name" data-label="key">{message.routingKey === "" ? <span class="faint">none</span> : <Text value={message.routingKey} />}</td>
        <td class="number">{bytes(message.bytes)}</td>
      </tr>
      {open && (
        <tr class="more-of">
          <td colSpan={5}>
            <MessageDetails message={message} />
          </td>
        </tr>
      )}
    </Fragment>
  );
}

function MessageDetails({ message }: { message: QueuedMessage }) {
  const properties: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(message)) {
    if (!ENVELOPE_FIELDS.has(name)) {
      properties[name] = name === "timestamp" ? `${dateTime(Number(value) * 1_000)} (${String(value)})` : value;
    }
  }
  if (message.returns > 0) {
    properties["requeued"] = `${count(message.returns)} times`;
  }
  const headers = message.headers ?? {};
  const [asSent, setAsSent] = useState(false);
  const json = message.encoding === "text" ? indented(message.payload) : null;
  return (
    <div class="whole">
      <div>
        <h3>
          Payload
          {message.encoding === "base64" && " in base64"}
          {message.truncated && `, the first ${bytes(SHOWN_BYTES)} of ${bytes(message.bytes)}`}
          {json !== null && (
            <button type="button" class="inline" aria-pressed={asSent} onClick={() => setAsSent(!asSent)}>
              Raw
            </button>
          )}
        </h3>
        {message.payload === "" ? <p class="faint">empty</p> : <Payload value={asSent || json === null ? message.payload : json} max={8 * SHOWN_BYTES} />}
      </div>
      <div>
        <h3>Properties</h3>
        {Object.keys(properties).length === 0 ? <p class="faint">none</p> : <FieldTable fields={properties} />}
        <h3>Headers</h3>
        {Object.keys(headers).length === 0 ? <p class="faint">none</p> : <FieldTable fields={headers} />}
      </div>
    </div>
  );
}
