import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import type { RocketMqMessage, RocketMqMessages } from "../api/schema";
import type { Column } from "../data-table";
import { Dialog } from "../dialog";
import { dateTime } from "../format";
import { link } from "../hash-router";
import { fromNode, t } from "../i18n";
import { PayloadViewer, WholePayload } from "../payload-viewer";
import { usePolled } from "../polling";
import { StatusMessage } from "../status-message";
import { Text, plainText } from "../text";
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
  resolve(t("Check"), "check", t("Its producers will be asked for their decision again.")),
  resolve(t("Commit"), "commit", t("Consumers will receive it, whatever its producer decides later.")),
  resolve(t("Roll back"), "rollback", t("It will be deleted, whatever its producer decides later.")),
];

const DELAYED_ACTIONS = [resolve(t("Deliver"), "deliver", t("Consumers will receive it now.")), resolve(t("Delete"), "cancel", t("It will never be delivered."))];

const contentOf = ({ body, encoding, bytes }: RocketMqMessage, loadedBytes: number) => ({ payload: body, encoding, truncated: bytes > loadedBytes });

function stateOf({ state, dueMs = 0, checks = 0, queue, offset, retries }: RocketMqMessage): string {
  if (state === "stored") {
    return retries > 0 ? t("failed attempts: {retries}", { retries }) : t("queue {queue}, offset {offset}", { queue, offset });
  }
  return state === "delayed" ? t("due {time}", { time: dateTime(dueMs) }) : t("{state}, checks: {checks}", { state: fromNode(state), checks });
}

/** Lists messages, each with its content, its trace and the given actions. */
export function MessageTable({ items, empty, actions = [], onDone }: { items: RocketMqMessage[]; empty: string; actions?: MessageAction[]; onDone?: (status: string) => void }) {
  const [open, setOpen] = useState<{ message: RocketMqMessage; action: MessageAction } | null>(null);
  const view: MessageAction = {
    label: t("Trace"),
    consequence: "",
    run: async ({ topic, id, messageId, properties }) => {
      const origin = properties["RETRY_TOPIC"];
      location.hash = link("rocketmq", "topics", origin ?? topic, "trace", origin === undefined ? id : messageId);
    },
  };
  const columns: Column<RocketMqMessage>[] = [
    { title: t("Message ID"), kind: "name", cell: (each) => <Text value={each.messageId} /> },
    { title: t("message|Keys"), kind: "name", cell: (each) => <Text value={each.properties["KEYS"] ?? "–"} max={60} /> },
    { title: t("Stored"), cell: (each) => dateTime(each.storedMs) },
    { title: t("State"), cell: stateOf },
    {
      title: "",
      cell: (message) => (
        <div class="buttons">
          {[view, ...actions].map((action) => (
            <button key={action.label} type="button" onClick={() => setOpen({ message, action })}>{action === view ? t("View") : action.label}…</button>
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
          title={t("Message {id}", { id: plainText(open.message.messageId) })}
          action={open.action.label}
          close={() => setOpen(null)}
          run={async () => {
            await open.action.run(open.message);
            onDone?.(t("{label}: done for message {id}.", { label: open.action.label, id: plainText(open.message.messageId) }));
          }}
        >
          <p>{open.action.consequence}</p>
          <WholePayload title={t("Body")} start={contentOf(open.message, PREVIEW_BYTES)} load={() => rocketMqApi.whole(open.message).then((whole) => whole && contentOf(whole, Infinity))} />
          <PayloadViewer title={t("Properties")} value={JSON.stringify(open.message.properties)} encoding="text" />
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
        {cursor !== "" && <button type="button" onClick={() => setCursor("")}>{t("First page")}</button>}
        {page.next !== undefined && <button type="button" onClick={() => setCursor(page.next ?? "")}>{t("Next page")}</button>}
      </div>
    </>
  );
}

export function PendingMessages({ topic, half = false, empty }: { topic: string; half?: boolean; empty: string }) {
  return <PagedMessages read={(cursor) => rocketMqApi.pending(topic, half, cursor)} empty={empty} actions={half ? HALF_ACTIONS : DELAYED_ACTIONS} />;
}
