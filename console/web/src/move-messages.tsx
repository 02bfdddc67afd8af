import { useEffect, useRef, useState } from "preact/hooks";
import { api, type Queue, type QueuedMessage } from "./api";
import { lastDeathOf } from "./dead-letters";
import { Dialog, InputError } from "./dialog";
import { count, pluralize } from "./format";
import { Choice, Field, textOf } from "./forms";
import { fromNode, t, tx } from "./i18n";
import { NameField } from "./name-field";
import { usePolled } from "./polling";
import { plainText, Text } from "./text";

const BATCH_SIZE = 10_000;
const SAMPLE_SIZE = 100;

interface Props {
  queue: Queue;
  /** The only message to move. */
  message?: QueuedMessage | undefined;
  onResult: (what: string) => void;
  close: () => void;
}

/** Moves messages to another queue, or returns dead letters to their own queues. */
export function MoveMessages({ queue, message, onResult, close }: Props) {
  const { value: sample, problem, notFound } = usePolled("sample", async () => (message ? [message] : (await api.peek(queue.vhost, queue.name, SAMPLE_SIZE, 1)).items), 0);
  if (sample === null && problem === "" && !notFound) {
    return null;
  }
  const origins = [...new Set(sample?.flatMap((each) => lastDeathOf(each)?.queue ?? []))].filter((each) => each !== queue.name);
  return <MoveDialog queue={queue} message={message} origins={origins} onResult={onResult} close={close} />;
}

function MoveDialog({ queue, message, origins, onResult, close }: Props & { origins: string[] }) {
  const [toOrigin, setToOrigin] = useState(origins.length > 0);
  const [progress, setProgress] = useState("");
  const isClosed = useRef(false);
  useEffect(() => () => void (isClosed.current = true), []);
  const run = async (fields: FormData) => {
    const target = textOf(fields, "target");
    const limit = message ? 1 : Number(fields.get("limit") || Infinity);
    // The first response caps the total, so a message that returns is not moved again.
    let ready = Infinity;
    let moved = 0;
    let skipped = 0;
    for (let left = limit; left > 0 && !isClosed.current; left = Math.min(limit, ready - skipped) - moved) {
      const part = await api.move(queue.vhost, queue.name, { ...(toOrigin ? { toOrigin } : { target }), limit: Math.min(BATCH_SIZE, left), id: message?.id });
      ready = ready === Infinity ? part.ready : ready;
      moved += part.moved;
      skipped = part.skipped;
      setProgress(t("{count} of {total} moved", { count: count(moved), total: count(Math.min(limit, ready)) }));
      if (part.stopped !== "") {
        const report = t("{messages} moved before the move stopped: {stopped}", { messages: pluralize(moved, "message"), stopped: fromNode(part.stopped) });
        onResult(report);
        throw new InputError(report);
      }
      if (part.moved === 0) {
        break;
      }
    }
    const messages = pluralize(moved, "message");
    const stay = skipped === 0 ? "" : t("Left here: {messages} whose original queue is unknown, missing or full.", { messages: pluralize(skipped, "message") });
    if (moved === 0) {
      throw new InputError(stay || t("No messages are ready."));
    }
    onResult(`${toOrigin ? t("{messages} returned.", { messages }) : t("{messages} moved to {target}.", { messages, target: plainText(target) })} ${stay}`.trim());
  };
  const name = <Text value={queue.name} />;
  return (
    <Dialog title={message ? t("Move one message") : t("Move messages")} action={t("Move")} isCancellable={progress !== ""} close={close} run={run}>
      <p>{message ? tx("Moves only message {position} of {name}.", { position: count(message.position), name }) : tx("Moves messages from the head of {name}, in order and unchanged.", { name })}</p>
      <Choice label={t("Destination")} name="destination" value={toOrigin ? "origin" : "queue"} choices={{ origin: t("the original queue of each dead letter"), queue: t("one queue") }} onChoice={(chosen) => setToOrigin(chosen === "origin")} />
      {toOrigin ? (
        <p>
          {t("Each dead letter gets its original routing key back. Other messages stay.")}{" "}
          {origins.length > 0 && tx("The queues include {queues}.", { queues: <Text value={origins.join(", ")} /> })}
        </p>
      ) : (
        <NameField label={t("Target queue")} name="target" vhost={queue.vhost} kind="queue" />
      )}
      {!message && <Field label={t("Max messages")} name="limit" type="number" min={1} placeholder={t("all {count}", { count: count(queue.ready) })} />}
      {progress !== "" && <p role="status">{progress}</p>}
    </Dialog>
  );
}
