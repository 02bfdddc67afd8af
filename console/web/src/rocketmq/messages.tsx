import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqMessage, RocketMqMessages } from "../api/schema";
import type { Column } from "../data-table";
import { Dialog } from "../dialog";
import { bytes, dateTime } from "../format";
import { link } from "../hash-router";
import { PayloadViewer } from "../payload-viewer";
import { usePolled } from "../polling";
import { StatusMessage } from "../status-message";
import { Text } from "../text";
import { LocalTable } from "./local-table";

const POLL_INTERVAL_MS = 5_000;
const PREVIEW_BYTES = 4_096;

interface MessageAction {
  label: string;
  consequence: string;
  run: (message: RocketMqMessage) => Promise<unknown>;
}

const resolve = (label: string, action: string, consequence: string): MessageAction => ({ label, consequence, run: (message) => rocketMqApi.resolve(message, action) });

const HALF_ACTIONS = [
  resolve("Check", "check", "Its producers will be asked for their decision again."),
  resolve("Commit", "commit", "Consumers will receive it, whatever its producer decides later."),
  resolve("Roll back", "rollback", "It will be deleted, whatever its producer decides later."),
];

const DELAYED_ACTIONS = [resolve("Deliver", "deliver", "Consumers will receive it now."), resolve("Delete", "cancel", "It will never be delivered.")];

function stateOf({ state, dueMs = 0, checks = 0, queue, offset, retries }: RocketMqMessage): string {
  if (state === "stored") {
    return retries > 0 ? `failed attempts: ${retries}` : `queue ${queue}, offset ${offset}`;
  }
  return state === "delayed" ? "due " + dateTime(dueMs) : `${state}, checks: ${checks}`;
}

/** Lists messages, each with its content, its trace and the given actions. */
export function MessageTable({ items, empty, actions = [], onDone }: { items: RocketMqMessage[]; empty: string; actions?: MessageAction[]; onDone?: (status: string) => void }) {
  const [open, setOpen] = useState<{ message: RocketMqMessage; action: MessageAction } | null>(null);
  const view: MessageAction = {
    label: "Trace",
    consequence: "",
    run: async ({ topic, id, messageId, properties }) => {
      const origin = properties["RETRY_TOPIC"];
      location.hash = link("rocketmq", "topics", origin ?? topic, "trace", origin === undefined ? id : messageId);
    },
  };
  const columns: Column<RocketMqMessage>[] = [
    { title: "Message ID", kind: "name", cell: (each) => <Text value={each.messageId} /> },
    { title: "Keys", kind: "name", cell: (each) => <Text value={each.properties["KEYS"] ?? "–"} max={60} /> },
    { title: "Stored", cell: (each) => dateTime(each.storedMs) },
    { title: "State", cell: stateOf },
    {
      title: "",
      cell: (message) => (
        <div class="buttons">
          {[view, ...actions].map((action) => (
            <button key={action.label} type="button" onClick={() => setOpen({ message, action })}>{action === view ? "View" : action.label}…</button>
          ))}
        </div>
      ),
    },
  ];
  return (
    <>
      <LocalTable id="messages" items={items} columns={columns} empty={empty} />
      {open !== null && (
        <Dialog
          wide
          title={"Message " + open.message.id}
          action={open.action.label}
          close={() => setOpen(null)}
          run={async () => {
            await open.action.run(open.message);
            onDone?.(`${open.action.label}: done for message ${open.message.id}.`);
          }}
        >
          <p>{open.action.consequence}</p>
          <PayloadViewer title={open.message.bytes > PREVIEW_BYTES ? `Body (first 4 KiB of ${bytes(open.message.bytes)})` : "Body"} value={open.message.body} encoding={open.message.encoding} />
          <PayloadViewer title="Properties" value={JSON.stringify(open.message.properties)} encoding="text" />
        </Dialog>
      )}
    </>
  );
}

/** Pages through messages by cursor. */
export function PagedMessages({ read, empty, actions }: { read: (cursor: string) => Promise<RocketMqMessages>; empty: string; actions: MessageAction[] }) {
  const [cursor, setCursor] = useState("");
  const [changes, setChanges] = useState(0);
  const [statusText, setStatusText] = useState("");
  const { value: page, problem, notFound } = usePolled("messages " + cursor, () => read(cursor), changes, POLL_INTERVAL_MS);
  if (notFound || problem !== "") {
    return <p class="panel notice">{notFound ? empty : problem}</p>;
  }
  const onDone = (status: string) => {
    setStatusText(status);
    setChanges((n) => n + 1);
  };
  return page && (
    <>
      <StatusMessage text={statusText} />
      <MessageTable items={page.items} empty={empty} actions={actions} onDone={onDone} />
      <div class="buttons">
        {cursor !== "" && <button type="button" onClick={() => setCursor("")}>First page</button>}
        {page.next !== undefined && <button type="button" onClick={() => setCursor(page.next ?? "")}>Next page</button>}
      </div>
    </>
  );
}

export function PendingMessages({ topic, half = false, empty }: { topic: string; half?: boolean; empty: string }) {
  return <PagedMessages read={(cursor) => rocketMqApi.pending(topic, half, cursor)} empty={empty} actions={half ? HALF_ACTIONS : DELAYED_ACTIONS} />;
}
