import { useState } from "preact/hooks";
import { link } from "./address";
import { api, type Binding, type Page } from "./api";
import { Dialog } from "./dialog";
import { Choice, Field, textOf, typedLines } from "./forms";
import { count, counted } from "./format";
import { useFollowed } from "./followed";
import { live } from "./live";
import { FIRST } from "./pages";
import { plain, Text } from "./text";

interface Props {
  vhost: string;
  title: string;
  /** The text to show if there are no bindings. */
  none: string;
  bindings: Page<Binding>;
  /** The end of each binding to display. The page's resource is the other end. */
  other: "source" | "destination";
  tell: (what: string) => void;
  /** The fixed end of new bindings, if they can be created here. */
  bind?: Partial<Binding>;
}

/** Lists the bindings from an exchange, or to a queue or exchange. */
export function Bindings({ vhost, title, none, bindings, other, tell, bind }: Props) {
  const [making, setMaking] = useState(false);
  const [ending, setEnding] = useState<Binding | null>(null);
  const may = live.mayChange;
  return (
    <section aria-label={title}>
      <div class="title">
        <h2>
          {title}
          <small>{counted(bindings.found, "binding")}</small>
        </h2>
        {may && bind !== undefined && (
          <button type="button" onClick={() => setMaking(true)}>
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
                {may && <th scope="col">{""}</th>}
              </tr>
            </thead>
            <tbody>
              {bindings.items.map((each, at) => (
                <tr key={at}>
                  <th scope="row" class="name">
                    <End vhost={vhost} binding={each} end={other} />
                  </th>
                  <td class="name" data-label="key">{each.routingKey === "" ? <span class="faint">none</span> : <Text value={each.routingKey} />}</td>
                  <td class={Object.keys(each.arguments).length === 0 ? "name nil" : "name"} data-label="arguments">
                    {Object.keys(each.arguments).length === 0 ? (
                      <span class="faint">none</span>
                    ) : (
                      <Text value={JSON.stringify(each.arguments)} max={1_000} />
                    )}
                  </td>
                  {may && (
                    <td>
                      <button
                        type="button"
                        class="danger"
                        aria-label={`Remove the binding of ${plain(each.destination)} with routing key ${plain(each.routingKey)}`}
                        onClick={() => setEnding(each)}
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
      {making && bind !== undefined && <Bind vhost={vhost} of={bind} tell={tell} close={() => setMaking(false)} />}
      {ending !== null && (
        <Dialog
          title="Remove binding"
          action="Remove"
          danger
          close={() => setEnding(null)}
          run={async () => {
            await api.unbind(vhost, ending);
            tell("Binding removed.");
          }}
        >
          <p>
            The exchange <Text value={ending.source} /> will no longer route to the {ending.toExchange ? "exchange" : "queue"}{" "}
            <Text value={ending.destination} />
            {ending.routingKey !== "" && (
              <>
                {" "}
                with routing key <Text value={ending.routingKey} />
              </>
            )}
            . Messages already in queues are not affected.
          </p>
        </Dialog>
      )}
    </section>
  );
}

function End({ vhost, binding, end }: { vhost: string; binding: Binding; end: "source" | "destination" }) {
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

function Bind({ vhost, of, tell, close }: { vhost: string; of: Partial<Binding>; tell: (what: string) => void; close: () => void }) {
  const run = async (fields: FormData) => {
    const binding: Binding = {
      source: of.source ?? textOf(fields, "source"),
      destination: of.destination ?? textOf(fields, "destination"),
      toExchange: of.toExchange ?? textOf(fields, "kind") === "exchange",
      routingKey: textOf(fields, "routingKey"),
      arguments: typedLines(textOf(fields, "arguments")),
    };
    const { changed } = await api.bind(vhost, binding);
    const ends = `The binding from ${plain(binding.source)} to ${plain(binding.destination)}`;
    tell(changed === false ? `${ends} already exists.` : `${ends} was created.`);
  };
  const { value: exchanges } = useFollowed("names of exchanges in " + vhost, () => api.exchanges(vhost, FIRST), 0);
  const { value: queues } = useFollowed("names of queues in " + vhost, () => api.queues(vhost, FIRST), 0);
  const names = (page: Page<{ name: string }> | null) => (page?.items ?? []).map((each) => each.name).filter((each) => each !== "");
  return (
    <Dialog title="New binding" action="Bind" close={close} run={run}>
      {of.source === undefined ? (
        <Field label="Source exchange" name="source" required offers={names(exchanges)} />
      ) : (
        <p>
          Source: exchange <Text value={of.source} />
        </p>
      )}
      {of.destination === undefined ? (
        <div class="pairs">
          <Choice label="Destination type" name="kind" value="queue" choices={{ queue: "queue", exchange: "exchange" }} />
          <Field label="Destination" name="destination" required offers={names(queues)} />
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
