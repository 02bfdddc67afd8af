import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, type Binding, type Page, hasChanged } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf } from "./forms";
import { pluralize } from "./format";
import { t, tx } from "./i18n";
import { live } from "./live";
import { NameField } from "./name-field";
import { Pager } from "./paging";
import { plainText, Text, ExpandableText } from "./text";
import { parseTypedLines } from "./typed-values";

interface Props {
  vhost: string;
  title: string;
  /** The text to show if there are no bindings. */
  none: string;
  bindings: Page<Binding>;
  goToPage: (page: number) => void;
  /** The end of each binding to display. The page's resource is the other end. */
  other: "source" | "destination";
  onResult: (what: string) => void;
  /** The fixed end of new bindings, if they can be created here. */
  bind?: Partial<Binding>;
}

/** Lists the bindings from an exchange, or to a queue or exchange. */
export function Bindings({ vhost, title, none, bindings, goToPage, other, onResult, bind }: Props) {
  const [creating, setCreating] = useState(false);
  const [removing, setRemoving] = useState<Binding | null>(null);
  const canWrite = live.canWrite;
  return (
    <section aria-label={title}>
      <div class="title">
        <h2>
          {title}
          <small>{pluralize(bindings.found, "binding")}</small>
        </h2>
        {canWrite && bind !== undefined && (
          <button type="button" onClick={() => setCreating(true)}>
            {t("Bind…")}
          </button>
        )}
      </div>
      {bindings.items.length === 0 ? (
        <p class="panel notice">{none}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks">
            <thead>
              <tr>
                <th scope="col">{other === "source" ? t("Source exchange") : t("Destination")}</th>
                <th scope="col">{t("Routing key")}</th>
                <th scope="col">{t("Arguments")}</th>
                {canWrite && <th scope="col">{""}</th>}
              </tr>
            </thead>
            <tbody>
              {bindings.items.map((each, at) => (
                <tr key={at}>
                  <th scope="row" class="name">
                    <BindingEnd vhost={vhost} binding={each} end={other} />
                  </th>
                  <td class="name" data-label={t("key")}>{each.routingKey === "" ? <span class="faint">{t("none")}</span> : <Text value={each.routingKey} />}</td>
                  <td class={Object.keys(each.arguments).length === 0 ? "name nil" : "name"} data-label={t("arguments")}>
                    {Object.keys(each.arguments).length === 0 ? (
                      <span class="faint">{t("none")}</span>
                    ) : (
                      <ExpandableText value={JSON.stringify(each.arguments)} />
                    )}
                  </td>
                  {canWrite && (
                    <td>
                      <button
                        type="button"
                        class="danger"
                        aria-label={t("Remove the binding of {destination} with routing key {routingKey}", { destination: plainText(each.destination), routingKey: plainText(each.routingKey) })}
                        onClick={() => setRemoving(each)}
                      >
                        {t("Remove…")}
                      </button>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <Pager page={bindings} goToPage={goToPage} />
      {creating && bind !== undefined && <BindDialog vhost={vhost} of={bind} onResult={onResult} close={() => setCreating(false)} />}
      {removing !== null && (
        <Dialog
          title={t("Remove binding")}
          action={t("Remove")}
          danger
          close={() => setRemoving(null)}
          run={async () => {
            onResult((await hasChanged(api.unbind(vhost, removing))) ? t("Binding removed.") : t("The binding no longer exists."));
          }}
        >
          <p>
            <UnbindEffect binding={removing} /> {t("Messages already in queues are not affected.")}
          </p>
        </Dialog>
      )}
    </section>
  );
}

function UnbindEffect({ binding }: { binding: Binding }) {
  const ends = { source: <Text value={binding.source} />, destination: <Text value={binding.destination} /> };
  const keyed = { ...ends, key: <Text value={binding.routingKey} /> };
  if (binding.routingKey === "") {
    return binding.toExchange
      ? tx("The exchange {source} will no longer route to the exchange {destination}.", ends)
      : tx("The exchange {source} will no longer route to the queue {destination}.", ends);
  }
  return binding.toExchange
    ? tx("The exchange {source} will no longer route to the exchange {destination} with routing key {key}.", keyed)
    : tx("The exchange {source} will no longer route to the queue {destination} with routing key {key}.", keyed);
}

function BindingEnd({ vhost, binding, end }: { vhost: string; binding: Binding; end: "source" | "destination" }) {
  const isExchange = end === "source" || binding.toExchange;
  return (
    <>
      <a href={link(isExchange ? "exchanges" : "queues", vhost, binding[end])}>
        <Text value={binding[end]} />
      </a>
      {end === "destination" && <span class="tag">{isExchange ? t("exchange") : t("queue")}</span>}
    </>
  );
}

function BindDialog({ vhost, of, onResult, close }: { vhost: string; of: Partial<Binding>; onResult: (what: string) => void; close: () => void }) {
  const run = async (fields: FormData) => {
    const binding: Omit<Binding, "vhost"> = {
      source: of.source ?? textOf(fields, "source"),
      destination: of.destination ?? textOf(fields, "destination"),
      toExchange: of.toExchange ?? textOf(fields, "kind") === "exchange",
      routingKey: textOf(fields, "routingKey"),
      arguments: parseTypedLines(textOf(fields, "arguments")),
    };
    const isNew = await hasChanged(api.bind(vhost, binding));
    const ends = { source: plainText(binding.source), destination: plainText(binding.destination) };
    onResult(!isNew ? t("The binding from {source} to {destination} already exists.", ends) : t("The binding from {source} to {destination} was created.", ends));
  };
  const [kind, setKind] = useState("queue");
  return (
    <Dialog title={t("New binding")} action={t("Bind")} close={close} run={run}>
      {of.source === undefined ? (
        <NameField label={t("Source exchange")} name="source" vhost={vhost} kind="exchange" />
      ) : (
        <p>
          {tx("Source: exchange {source}", { source: <Text value={of.source} /> })}
        </p>
      )}
      {of.destination === undefined ? (
        <div class="pairs">
          <Choice label={t("Destination type")} name="kind" value="queue" choices={{ queue: t("queue"), exchange: t("exchange") }} onChoice={setKind} />
          <NameField label={t("Destination")} name="destination" vhost={vhost} kind={kind} />
        </div>
      ) : (
        <p>
          {of.toExchange ? <>{tx("Destination: exchange {destination}", { destination: <Text value={of.destination} /> })}</> : <>{tx("Destination: queue {destination}", { destination: <Text value={of.destination} /> })}</>}
        </p>
      )}
      <Field
        label={t("Routing key")}
        name="routingKey"
        note={t("In a topic exchange, * matches one word and # matches zero or more. Fanout and headers exchanges need no key.")}
      />
      <Field label={t("Arguments")} name="arguments" rows={2} placeholder={t("name=value, one per line; for headers exchanges")} />
    </Dialog>
  );
}
