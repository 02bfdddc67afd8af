import { useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { api, type Binding, type Exchange as ExchangeInfo, type Page, hasChanged } from "./api";
import { Bindings } from "./bindings";
import { Dialog } from "./dialog";
import { Check, Choice, Field, textOf } from "./forms";
import { count, pluralize } from "./format";
import { clauses, t, tx } from "./i18n";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { FIRST_PAGE, SortableHeading, Pager, useListControls, useScrollToTop, VhostSelector } from "./paging";
import { Topology, type Link } from "./topology";
import { Publish } from "./publish";
import { Search, onRowKeyDown } from "./search";
import { FieldTable, plainText, Text } from "./text";
import { StatusMessage } from "./status-message";
import { parseTypedLines } from "./typed-values";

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
        <h1>{t("Exchanges")}</h1>
        {page !== null && bindings !== null && (
          <p>
            {clauses(pluralize(page.found, "exchange"), pluralize(bindings.found, "binding"))}
          </p>
        )}
        <VhostSelector page={["exchanges"]} vhost={vhost} />
        <Search label={t("Find an exchange or binding")} value={filter} onInput={list.find} />
        {live.canWrite && !notFound && (
          <button type="button" onClick={() => setOpenDialog(true)}>
            {t("New exchange…")}
          </button>
        )}
      </div>
      {openDialog && <NewExchange vhost={vhost} onResult={setStatusText} close={() => setOpenDialog(false)} />}
      <StatusMessage text={statusText} />
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {notFound && <p class="panel notice">{t("This virtual host does not exist.")}</p>}
      {bindings !== null &&
        !notFound &&
        (links.length === 0 ? (
          <p class="panel notice">
            {filter === ""
              ? t("No bindings yet. An unbound queue receives messages only through the default exchange, by queue name.")
              : t("No binding's exchange, routing key or queue matches the search.")}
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
                  <SortableHeading list={list} by="name">{t("Exchange")}</SortableHeading>
                  <SortableHeading list={list} by="type">{t("Type")}</SortableHeading>
                  <th scope="col">{t("Alternate exchange")}</th>
                  <th scope="col">{t("Policy")}</th>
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
      {t("Showing the first {count} of {total} bindings. Search or select an exchange to see others.", { count: count(bindings.items.length), total: count(bindings.found) })}
    </p>
  ) : null;
}

function Row({ exchange }: { exchange: ExchangeInfo }) {
  return (
    <tr>
      <th scope="row" class="name">
        {exchange.name === "" ? (
          <span>
            {t("default")} <span class="faint">{t("routes to every queue by name")}</span>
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
      <td class="name" data-label={t("alternate")}>{exchange.alternate !== "" && <Text value={exchange.alternate} />}</td>
      <td class="name" data-label={t("policy")}>{exchange.policy !== "" && <Text value={exchange.policy} />}</td>
    </tr>
  );
}

function Tags({ exchange }: { exchange: ExchangeInfo }) {
  return (
    <>
      {!exchange.durable && <span class="tag">{t("not durable")}</span>}
      {exchange.autoDelete && <span class="tag">{t("auto-delete")}</span>}
      {exchange.internal && <span class="tag">{t("internal")}</span>}
    </>
  );
}

/** Shows an exchange with its incoming and outgoing bindings. */
export function Exchange({ vhost, name }: { vhost: string; name: string }) {
  useScrollToTop();
  useLive();
  const { value: exchange, notFound, problem } = usePolled(`exchange ${vhost}/${name}`, () => api.exchange(vhost, name), 0, POLL_INTERVAL_MS);
  const outgoing = useListControls("", "from-");
  const incoming = useListControls("", "to-");
  const { value: from } = usePolled(`from ${vhost}/${name} ${outgoing.part.page}`, () => api.bindingsFrom(vhost, name, outgoing.part), 0, POLL_INTERVAL_MS);
  const { value: to } = usePolled(`to ${vhost}/${name} ${incoming.part.page}`, () => api.bindingsTo(vhost, name, true, incoming.part), 0, POLL_INTERVAL_MS);
  const [openDialog, setOpenDialog] = useState<"" | "publish" | "delete">("");
  const [statusText, setStatusText] = useState("");
  const close = () => setOpenDialog("");
  const mayDelete = !name.startsWith("amq.");
  const links = [...(to?.items ?? []), ...(from?.items ?? []), ...(exchange === null ? [] : alternates([exchange]))];
  return (
    <>
      <a class="up" href={linkBack("exchanges", vhost)}>
        {t("All exchanges")}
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
                {t("Publish…")}
              </button>
            )}
            {mayDelete && (
              <button type="button" class="danger" onClick={() => setOpenDialog("delete")}>
                {t("Delete…")}
              </button>
            )}
          </div>
        )}
      </div>
      <StatusMessage text={statusText} />
      {notFound || problem !== "" ? (
        <p class="panel notice">{problem || t("This exchange does not exist.")}</p>
      ) : (
        <>
          {links.length > 0 && <Topology vhost={vhost} links={links} focus={name} />}
          {from !== null && (
            <Bindings
              vhost={vhost}
              title={t("Outgoing bindings")}
              none={t("No bindings. Messages published to this exchange are dropped or returned.")}
              bindings={from}
              goToPage={outgoing.goToPage}
              other="destination"
              onResult={setStatusText}
              bind={{ source: name }}
            />
          )}
          {to !== null && to.items.length > 0 && (
            <Bindings vhost={vhost} title={t("Incoming bindings")} none="" bindings={to} goToPage={incoming.goToPage} other="source" onResult={setStatusText} />
          )}
          {exchange !== null && Object.keys(exchange.arguments).length > 0 && (
            <section aria-label={t("Arguments")}>
              <h2>{t("Arguments")}</h2>
              <div class="panel">
                <FieldTable fields={exchange.arguments} typed />
              </div>
            </section>
          )}
        </>
      )}
      {openDialog === "publish" && <Publish vhost={vhost} exchange={name} onResult={setStatusText} close={close} />}
      {openDialog === "delete" && (
        <Dialog
          title={t("Delete exchange")}
          action={t("Delete")}
          danger
          close={close}
          run={async () => {
            await api.deleteExchange(vhost, name);
            location.hash = linkBack("exchanges", vhost);
          }}
        >
          <p>
            {tx("The exchange {name} and its bindings will be deleted. Queues and their messages are kept. Further publishes to the exchange are rejected.", { name: <Text value={name} /> })}
          </p>
          {exchange !== null && exchange.deadLetterQueues.length > 0 && (
            <p class="banner warn">{tx("It is the dead letter exchange of {queues}. Their dead letters will reach no queue.", { queues: <Text value={exchange.deadLetterQueues.join(", ")} /> })}</p>
          )}
        </Dialog>
      )}
    </>
  );
}

const TYPES = {
  topic: t("topic: by routing key pattern"),
  direct: t("direct: by exact routing key"),
  fanout: t("fanout: to all bindings"),
  headers: t("headers: by message headers"),
  "x-consistent-hash": t("consistent hash: each key to one queue"),
  "x-delayed-message": t("delayed: after x-delay milliseconds"),
};

function NewExchange({ vhost, onResult, close }: { vhost: string; onResult: (what: string) => void; close: () => void }) {
  const [type, setType] = useState("topic");
  const run = async (fields: FormData) => {
    const name = textOf(fields, "name");
    const alternate = textOf(fields, "alternate");
    const declaration = {
      type,
      durable: fields.has("durable"),
      autoDelete: fields.has("autoDelete"),
      internal: fields.has("internal"),
      arguments: {
        ...(type === "x-delayed-message" ? { "x-delayed-type": "topic" } : {}),
        ...(alternate === "" ? {} : { "alternate-exchange": alternate }),
        ...parseTypedLines(textOf(fields, "arguments")),
      },
    };
    if (!(await hasChanged(api.createExchange(vhost, name, declaration)))) {
      onResult(t("The exchange {name} already exists with these settings.", { name: plainText(name) }));
    } else {
      location.hash = link("exchanges", vhost, name);
    }
  };
  return (
    <Dialog title={t("New exchange")} action={t("Create")} close={close} run={run}>
      <Field label={t("Name")} name="name" required />
      <Choice label={t("Type")} name="type" value={type} choices={TYPES} onChoice={setType} />
      <Field label={t("Alternate exchange")} name="alternate" placeholder={t("none: unroutable messages are dropped or returned")} />
      <Check label={t("Durable: survives a restart")} name="durable" on />
      <Check label={t("Auto-delete: deleted when its last binding is removed")} name="autoDelete" />
      <Check label={t("Internal: only other exchanges can route to it")} name="internal" />
      <Field
        label={t("Arguments")}
        name="arguments"
        rows={2}
        placeholder={t("name=value, one per line")}
        {...(type === "x-delayed-message" ? { note: t("Set x-delayed-type=direct to route by exact key instead of by pattern.") } : {})}
      />
    </Dialog>
  );
}
