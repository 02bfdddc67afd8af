import { useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, type Binding, type Page } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf, parseTypedLines } from "./forms";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { live } from "./live";
import { FIRST_PAGE } from "./paging";
import { plainText, Text } from "./text";

interface Props {
  vhost: string;
  title: string;
  /** The text to show if there are no bindings. */
  none: string;
  bindings: Page<Binding>;
  /** The end of each binding to display. The page's resource is the other end. */
  other: "source" | "destination";
  onResult: (what: string) => void;
  /** The fixed end of new bindings, if they can be created here. */
  bind?: Partial<Binding>;
}

/** Lists the bindings from an exchange, or to a queue or exchange. */
export function Bindings({ vhost, title, none, bindings, other, onResult, bind }: Props) {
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
            Bind…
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
                <th scope="col">{other === "source" ? "Source exchange" : "Destination"}</th>
                <th scope="col">Routing key</th>
                <th scope="col">Arguments</th>
                {canWrite && <th scope="col">{""}</th>}
              </tr>
            </thead>
            <tbody>
              {bindings.items.map((each, at) => (
                <tr key={at}>
                  <th scope="row" class="name">
                    <BindingEnd vhost={vhost} binding={each} end={other} />
                  </th>
                  <td class="name" data-label="key">{each.routingKey === "" ? <span class="faint">none</span> : <Text value={each.routingKey} />}</td>
                  <td class={Object.keys(each.arguments).length === 0 ? "name nil" : "name"} data-label="arguments">
                    {Object.keys(each.arguments).length === 0 ? (
                      <span class="faint">none</span>
                    ) : (
                      <Text value={JSON.stringify(each.arguments)} max={1_000} />
                    )}
                  </td>
                  {canWrite && (
                    <td>
                      <button
                        type="button"
                        class="danger"
                        aria-label={`Remove the binding of ${plainText(each.destination)} with routing key ${plainText(each.routingKey)}`}
                        onClick={() => setRemoving(each)}
                      >
                        Remove…
                      </button>
                    </td>
                  )}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {bindings.found > bindings.items.length && (
        <p class="faint">
          Showing the first {count(bindings.items.length)} of {count(bindings.found)}.
        </p>
      )}
      {creating && bind !== undefined && <BindDialog vhost={vhost} of={bind} onResult={onResult} close={() => setCreating(false)} />}
      {removing !== null && (
        <Dialog
          title="Remove binding"
          action="Remove"
          danger
          close={() => setRemoving(null)}
          run={async () => {
            await api.unbind(vhost, removing);
            onResult("Binding removed.");
          }}
        >
          <p>
            The exchange <Text value={removing.source} /> will no longer route to the {removing.toExchange ? "exchange" : "queue"}{" "}
            <Text value={removing.destination} />
            {removing.routingKey !== "" && (
              <>
                {" "}
                with routing key <Text value={removing.routingKey} />
              </>
            )}
            . Messages already in queues are not affected.
          </p>
        </Dialog>
      )}
    </section>
  );
}

function BindingEnd({ vhost, binding, end }: { vhost: string; binding: Binding; end: "source" | "destination" }) {
  const isExchange = end === "source" || binding.toExchange;
  return (
    <>
      <a href={link(isExchange ? "exchanges" : "queues", vhost, binding[end])}>
        <Text value={binding[end]} />
      </a>
      {end === "destination" && <span class="tag">{isExchange ? "exchange" : "queue"}</span>}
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
    const { changed } = await api.bind(vhost, binding);
    const ends = `The binding from ${plainText(binding.source)} to ${plainText(binding.destination)}`;
    onResult(changed === false ? `${ends} already exists.` : `${ends} was created.`);
  };
  const { value: exchanges } = usePolled("names of exchanges in " + vhost, () => api.exchanges(vhost, FIRST_PAGE), 0);
  const { value: queues } = usePolled("names of queues in " + vhost, () => api.queues(vhost, FIRST_PAGE), 0);
  const names = (page: Page<{ name: string }> | null) => (page?.items ?? []).map((each) => each.name).filter((each) => each !== "");
  return (
    <Dialog title="New binding" action="Bind" close={close} run={run}>
      {of.source === undefined ? (
        <Field label="Source exchange" name="source" required suggestions={names(exchanges)} />
      ) : (
        <p>
          Source: exchange <Text value={of.source} />
        </p>
      )}
      {of.destination === undefined ? (
        <div class="pairs">
          <Choice label="Destination type" name="kind" value="queue" choices={{ queue: "queue", exchange: "exchange" }} />
          <Field label="Destination" name="destination" required suggestions={names(queues)} />
        </div>
      ) : (
        <p>
          Destination: {of.toExchange ? "exchange" : "queue"} <Text value={of.destination} />
        </p>
      )}
      <Field
        label="Routing key"
        name="routingKey"
        note="In a topic exchange, * matches one word and # matches zero or more. Fanout and headers exchanges need no key."
      />
      <Field label="Arguments" name="arguments" rows={2} placeholder="name=value, one per line; for headers exchanges" />
    </Dialog>
  );
}
