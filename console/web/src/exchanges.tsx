import { useState } from "preact/hooks";
import { link, linkBack } from "./address";
import { api, type Binding, type Exchange as OneExchange, type Page } from "./api";
import { Bindings } from "./bindings";
import { Dialog } from "./dialog";
import { Check, Choice, Field, textOf, typedLines } from "./forms";
import { count, counted } from "./format";
import { useFollowed } from "./followed";
import { live, useLive } from "./live";
import { FIRST, Heading, Pager, usePart, useTop, Vhosts } from "./pages";
import { Picture, type Way } from "./picture";
import { Publish } from "./publish";
import { Search, walkRows } from "./search";
import { FieldTable, plain, Text } from "./text";
import { Told } from "./told";

const EVERY_MS = 2_000;

/** Lists the exchanges of a virtual host, with a diagram of their bindings. */
export function Exchanges({ vhost }: { vhost: string }) {
  const list = usePart("name");
  const { value: page, gone, problem } = useFollowed(
    "exchanges " + JSON.stringify([vhost, list.part]),
    () => api.exchanges(vhost, list.part),
    0,
    EVERY_MS,
  );
  const wanted = list.part.name;
  useLive();
  const [asked, setAsked] = useState(false);
  const [told, setTold] = useState("");
  const { value: bindings } = useFollowed(
    "bindings " + JSON.stringify([vhost, wanted]),
    () => api.bindings(vhost, { ...FIRST, name: wanted }),
    0,
    EVERY_MS,
  );
  const ways = [...(bindings?.items ?? []), ...alternates(page?.items ?? [])];
  return (
    <>
      <div class="title">
        <h1>Exchanges</h1>
        {page !== null && bindings !== null && (
          <p>
            {counted(page.found, "exchange")}, {counted(bindings.found, "binding")}
          </p>
        )}
        <Vhosts page={["exchanges"]} vhost={vhost} />
        <Search label="Find an exchange or binding" value={wanted} onInput={list.find} />
        {live.mayChange && !gone && (
          <button type="button" onClick={() => setAsked(true)}>
            New exchange…
          </button>
        )}
      </div>
      {asked && <NewExchange vhost={vhost} tell={setTold} close={() => setAsked(false)} />}
      <Told text={told} />
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {gone && <p class="panel notice">This virtual host does not exist.</p>}
      {bindings !== null &&
        !gone &&
        (ways.length === 0 ? (
          <p class="panel notice">
            {wanted === ""
              ? "No bindings yet. An unbound queue receives messages only through the default exchange, by queue name."
              : "No binding's exchange, routing key or queue matches the search."}
          </p>
        ) : (
          <>
            <Picture vhost={vhost} ways={ways} />
            <More bindings={bindings} />
          </>
        ))}
      {page !== null && !gone && (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={walkRows}>
              <thead>
                <tr>
                  <Heading list={list} by="name">Exchange</Heading>
                  <Heading list={list} by="type">Type</Heading>
                  <th scope="col">Alternate exchange</th>
                  <th scope="col">Policy</th>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Row key={each.name} exchange={each} />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} turn={list.turn} />
        </div>
      )}
    </>
  );
}

function alternates(exchanges: OneExchange[]): Way[] {
  return exchanges
    .filter((each) => each.alternate !== "")
    .map((each) => ({ source: each.name, destination: each.alternate, toExchange: true, routingKey: "", alternate: true }));
}

function More({ bindings }: { bindings: Page<Binding> }) {
  return bindings.found > bindings.items.length ? (
    <p class="faint">
      Showing the first {count(bindings.items.length)} of {count(bindings.found)} bindings. Search or select an exchange to see others.
    </p>
  ) : null;
}

function Row({ exchange }: { exchange: OneExchange }) {
  return (
    <tr>
      <th scope="row" class="name">
        {exchange.name === "" ? (
          <span>
            default <span class="faint">routes to every queue by name</span>
          </span>
        ) : (
          <a data-row class="row" href={link("exchanges", exchange.vhost, exchange.name)}>
            <Text value={exchange.name} />
          </a>
        )}
        <Tags exchange={exchange} />
      </th>
      <td>
        <Text value={exchange.type} />
      </td>
      <td class="name" data-label="alternate">{exchange.alternate !== "" && <Text value={exchange.alternate} />}</td>
      <td class="name" data-label="policy">{exchange.policy !== "" && <Text value={exchange.policy} />}</td>
    </tr>
  );
}

function Tags({ exchange }: { exchange: OneExchange }) {
  return (
    <>
      {!exchange.durable && <span class="tag">not durable</span>}
      {exchange.autoDelete && <span class="tag">auto-delete</span>}
      {exchange.internal && <span class="tag">internal</span>}
    </>
  );
}

/** Shows an exchange with its incoming and outgoing bindings. */
export function Exchange({ vhost, name }: { vhost: string; name: string }) {
  useTop();
  useLive();
  const { value: exchange, gone } = useFollowed(`exchange ${vhost}/${name}`, () => api.exchange(vhost, name), 0, EVERY_MS);
  const { value: from } = useFollowed(`from ${vhost}/${name}`, () => api.bindingsFrom(vhost, name, FIRST), 0, EVERY_MS);
  const { value: to } = useFollowed(`to ${vhost}/${name}`, () => api.bindingsTo(vhost, name, true, FIRST), 0, EVERY_MS);
  const [asked, setAsked] = useState<"" | "publish" | "delete">("");
  const [told, setTold] = useState("");
  const close = () => setAsked("");
  const mayDelete = !name.startsWith("amq.");
  const ways = [...(to?.items ?? []), ...(from?.items ?? []), ...(exchange === null ? [] : alternates([exchange]))];
  return (
    <>
      <a class="up" href={linkBack("exchanges", vhost)}>
        All exchanges
      </a>
      <div class="title">
        <h1>
          <Text value={name} />
        </h1>
        {exchange !== null && (
          <p>
            <Text value={exchange.type} />
            <Tags exchange={exchange} />
          </p>
        )}
        {exchange !== null && !gone && live.mayChange && (
          <div class="buttons">
            {!exchange.internal && (
              <button type="button" onClick={() => setAsked("publish")}>
                Publish…
              </button>
            )}
            {mayDelete && (
              <button type="button" class="danger" onClick={() => setAsked("delete")}>
                Delete…
              </button>
            )}
          </div>
        )}
      </div>
      <Told text={told} />
      {gone ? (
        <p class="panel notice">This exchange does not exist.</p>
      ) : (
        <>
          {ways.length > 0 && <Picture vhost={vhost} ways={ways} focus={name} />}
          {from !== null && (
            <Bindings
              vhost={vhost}
              title="Outgoing bindings"
              none="No bindings. Messages published to this exchange are dropped or returned."
              bindings={from}
              other="destination"
              tell={setTold}
              bind={{ source: name }}
            />
          )}
          {to !== null && to.items.length > 0 && (
            <Bindings vhost={vhost} title="Incoming bindings" none="" bindings={to} other="source" tell={setTold} />
          )}
          {exchange !== null && Object.keys(exchange.arguments).length > 0 && (
            <section aria-label="Arguments">
              <h2>Arguments</h2>
              <div class="panel">
                <FieldTable fields={exchange.arguments} />
              </div>
            </section>
          )}
        </>
      )}
      {asked === "publish" && <Publish vhost={vhost} exchange={name} tell={setTold} close={close} />}
      {asked === "delete" && (
        <Dialog
          title="Delete exchange"
          action="Delete"
          danger
          close={close}
          run={async () => {
            await api.deleteExchange(vhost, name);
            location.hash = linkBack("exchanges", vhost);
          }}
        >
          <p>
            The exchange <Text value={name} /> and its bindings will be deleted. Queues and their messages are kept.
            Further publishes to the exchange are rejected.
          </p>
        </Dialog>
      )}
    </>
  );
}

const TYPES = {
  topic: "topic: by routing key pattern",
  direct: "direct: by exact routing key",
  fanout: "fanout: to all bindings",
  headers: "headers: by message headers",
  "x-consistent-hash": "consistent hash: each key to one queue",
  "x-delayed-message": "delayed: after x-delay milliseconds",
};

function NewExchange({ vhost, tell, close }: { vhost: string; tell: (what: string) => void; close: () => void }) {
  const [type, setType] = useState("topic");
  const run = async (fields: FormData) => {
    const name = textOf(fields, "name");
    const alternate = textOf(fields, "alternate");
    const { changed } = await api.createExchange(vhost, name, {
      type,
      durable: fields.has("durable"),
      autoDelete: fields.has("autoDelete"),
      internal: fields.has("internal"),
      arguments: {
        ...(type === "x-delayed-message" ? { "x-delayed-type": "topic" } : {}),
        ...(alternate === "" ? {} : { "alternate-exchange": alternate }),
        ...typedLines(textOf(fields, "arguments")),
      },
    });
    if (changed === false) {
      tell(`The exchange ${plain(name)} already exists with these settings.`);
    } else {
      location.hash = link("exchanges", vhost, name);
    }
  };
  return (
    <Dialog title="New exchange" action="Create" close={close} run={run}>
      <Field label="Name" name="name" required />
      <Choice label="Type" name="type" value={type} choices={TYPES} onChoice={setType} />
      <Field label="Alternate exchange" name="alternate" placeholder="none: unroutable messages are dropped or returned" />
      <Check label="Durable: survives a restart" name="durable" on />
      <Check label="Auto-delete: deleted when its last binding is removed" name="autoDelete" />
      <Check label="Internal: only other exchanges can route to it" name="internal" />
      <Field
        label="Arguments"
        name="arguments"
        rows={2}
        placeholder="name=value, one per line"
        {...(type === "x-delayed-message" ? { note: "Set x-delayed-type=direct to route by exact key instead of by pattern." } : {})}
      />
    </Dialog>
  );
}
