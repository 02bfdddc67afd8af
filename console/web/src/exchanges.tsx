import { useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { api, type Binding, type Exchange as ExchangeInfo, type Page } from "./api";
import { Bindings } from "./bindings";
import { Dialog } from "./dialog";
import { Check, Choice, Field, textOf, parseTypedLines } from "./forms";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { FIRST_PAGE, SortableHeading, Pager, useListControls, useScrollToTop, VhostSelector } from "./paging";
import { Topology, type Link } from "./topology";
import { Publish } from "./publish";
import { Search, onRowKeyDown } from "./search";
import { FieldTable, plainText, Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 2_000;

/** Lists the exchanges of a virtual host, with a diagram of their bindings. */
export function Exchanges({ vhost }: { vhost: string }) {
  const list = useListControls("name");
  const { value: page, notFound, problem } = usePolled(
    "exchanges " + JSON.stringify([vhost, list.part]),
    () => api.exchanges(vhost, list.part),
    0,
    POLL_INTERVAL_MS,
  );
  const filter = list.part.name;
  useLive();
  const [openDialog, setOpenDialog] = useState(false);
  const [statusText, setStatusText] = useState("");
  const { value: bindings } = usePolled(
    "bindings " + JSON.stringify([vhost, filter]),
    () => api.bindings(vhost, { ...FIRST_PAGE, name: filter }),
    0,
    POLL_INTERVAL_MS,
  );
  const links = [...(bindings?.items ?? []), ...alternates(page?.items ?? [])];
  return (
    <>
      <div class="title">
        <h1>Exchanges</h1>
        {page !== null && bindings !== null && (
          <p>
            {pluralize(page.found, "exchange")}, {pluralize(bindings.found, "binding")}
          </p>
        )}
        <VhostSelector page={["exchanges"]} vhost={vhost} />
        <Search label="Find an exchange or binding" value={filter} onInput={list.find} />
        {live.canWrite && !notFound && (
          <button type="button" onClick={() => setOpenDialog(true)}>
            New exchange…
          </button>
        )}
      </div>
      {openDialog && <NewExchange vhost={vhost} onResult={setStatusText} close={() => setOpenDialog(false)} />}
      <StatusMessage text={statusText} />
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {notFound && <p class="panel notice">This virtual host does not exist.</p>}
      {bindings !== null &&
        !notFound &&
        (links.length === 0 ? (
          <p class="panel notice">
            {filter === ""
              ? "No bindings yet. An unbound queue receives messages only through the default exchange, by queue name."
              : "No binding's exchange, routing key or queue matches the search."}
          </p>
        ) : (
          <>
            <Topology vhost={vhost} links={links} />
            <TruncationNote bindings={bindings} />
          </>
        ))}
      {page !== null && !notFound && (
        <div class="list">
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="name">Exchange</SortableHeading>
                  <SortableHeading list={list} by="type">Type</SortableHeading>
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
          <Pager page={page} goToPage={list.goToPage} />
        </div>
      )}
    </>
  );
}

function alternates(exchanges: ExchangeInfo[]): Link[] {
  return exchanges
    .filter((each) => each.alternate !== "")
    .map((each) => ({ source: each.name, destination: each.alternate, toExchange: true, routingKey: "", alternate: true }));
}

function TruncationNote({ bindings }: { bindings: Page<Binding> }) {
  return bindings.found > bindings.items.length ? (
    <p class="faint">
      Showing the first {count(bindings.items.length)} of {count(bindings.found)} bindings. Search or select an exchange to see others.
    </p>
  ) : null;
}

function Row({ exchange }: { exchange: ExchangeInfo }) {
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

function Tags({ exchange }: { exchange: ExchangeInfo }) {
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
  useScrollToTop();
  useLive();
  const { value: exchange, notFound } = usePolled(`exchange ${vhost}/${name}`, () => api.exchange(vhost, name), 0, POLL_INTERVAL_MS);
  const { value: from } = usePolled(`from ${vhost}/${name}`, () => api.bindingsFrom(vhost, name, FIRST_PAGE), 0, POLL_INTERVAL_MS);
  const { value: to } = usePolled(`to ${vhost}/${name}`, () => api.bindingsTo(vhost, name, true, FIRST_PAGE), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<"" | "publish" | "delete">("");
  const [statusText, setStatusText] = useState("");
  const close = () => setOpenDialog("");
  const mayDelete = !name.startsWith("amq.");
  const links = [...(to?.items ?? []), ...(from?.items ?? []), ...(exchange === null ? [] : alternates([exchange]))];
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
        {exchange !== null && !notFound && live.canWrite && (
          <div class="buttons">
            {!exchange.internal && (
              <button type="button" onClick={() => setOpenDialog("publish")}>
                Publish…
              </button>
            )}
            {mayDelete && (
              <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
                Delete…
              </button>
            )}
          </div>
        )}
      </div>
      <StatusMessage text={statusText} />
      {notFound ? (
        <p class="panel notice">This exchange does not exist.</p>
      ) : (
        <>
          {links.length > 0 && <Topology vhost={vhost} links={links} focus={name} />}
          {from !== null && (
            <Bindings
              vhost={vhost}
              title="Outgoing bindings"
              none="No bindings. Messages published to this exchange are dropped or returned."
              bindings={from}
              other="destination"
              onResult={setStatusText}
              bind={{ source: name }}
            />
          )}
          {to !== null && to.items.length > 0 && (
            <Bindings vhost={vhost} title="Incoming bindings" none="" bindings={to} other="source" onResult={setStatusText} />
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
      {openDialog === "publish" && <Publish vhost={vhost} exchange={name} onResult={setStatusText} close={close} />}
      {openDialog === "delete" && (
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

function NewExchange({ vhost, onResult, close }: { vhost: string; onResult: (what: string) => void; close: () => void }) {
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
        ...parseTypedLines(textOf(fields, "arguments")),
      },
    });
    if (changed === false) {
      onResult(`The exchange ${plainText(name)} already exists with these settings.`);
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
