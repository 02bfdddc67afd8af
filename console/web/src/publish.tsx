import { api } from "./api";
import { Dialog, InputError } from "./dialog";
import { textOf } from "./forms";
import { pluralize } from "./format";
import { t, tx } from "./i18n";
import { Text } from "./text";
import { parseTypedLines } from "./typed-values";

interface Props {
  vhost: string;
  exchange: string;
  /** A fixed routing key, which is the name of the target queue. */
  routingKey?: string;
  onResult: (what: string) => void;
  close: () => void;
}

/** The dialog for publishing one message. */
export function Publish({ vhost, exchange, routingKey, onResult, close }: Props) {
  const run = async (fields: FormData) => {
    const text = (name: string) => textOf(fields, name);
    const contentType = text("contentType");
    const { queues } = await api.publish(vhost, {
      exchange,
      routingKey: routingKey ?? text("routingKey"),
      payload: text("payload"),
      headers: parseTypedLines(text("headers")),
      persistent: fields.has("persistent"),
      ...(contentType === "" ? {} : { contentType }),
    });
    if (queues === 0) {
      throw new InputError(t("The message was not routed to any queue and was dropped."));
    }
    onResult(t("Published to {queues}.", { queues: pluralize(queues, "queue") }));
  };
  return (
    <Dialog title={t("Publish a message")} action={t("Publish")} close={close} run={run}>
      {routingKey === undefined ? (
        <label>
          {t("Routing key")}
          <input name="routingKey" maxLength={255} autocomplete="off" spellcheck={false} />
        </label>
      ) : (
        <p>
          {tx("To the queue {routingKey}, through the default exchange.", { routingKey: <Text value={routingKey} /> })}
        </p>
      )}
      <label>
        {t("Payload")}
        <textarea name="payload" rows={6} spellcheck={false} />
      </label>
      <label>
        {t("Content type")}
        <input name="contentType" placeholder={t("none")} maxLength={255} autocomplete="off" spellcheck={false} />
      </label>
      <label>
        {t("Headers")}
        <textarea name="headers" rows={2} placeholder={t("name=value, one per line")} spellcheck={false} />
        <small>{t('1234 is a number, and 01234 and "1234" are text.')}</small>
      </label>
      <label class="check">
        <input name="persistent" type="checkbox" defaultChecked /> {t("Persistent")}
      </label>
    </Dialog>
  );
}
