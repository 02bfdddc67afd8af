import { api, type ClientConnection } from "./api";
import { MessagingConnections, Connection } from "./connections";
import { ago, count, figure, pluralize } from "./format";
import { link, linkWithParams, useHashLocation } from "./hash-router";
import { t } from "./i18n";
import { Pager, SortableHeading, useListControls } from "./paging";
import { usePolled } from "./polling";
import { ProtocolCards, TrafficWarnings } from "./protocols";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";

const POLL_INTERVAL_MS = 2_000;

/** @param id that of a messaging connection, `amqp` for all of them, or empty for the connections of all protocols */
export function Connections({ id }: { id: string }) {
  return id === "" ? <AllConnections /> : id === "amqp" ? <MessagingConnections /> : <Connection key={id} id={id} />;
}

function AllConnections() {
  const protocol = useHashLocation().params.get("protocol") ?? "";
  const list = useListControls("connectedAtMs");
  const { value: page, problem } = usePolled(JSON.stringify([protocol, list.part]), () => api.clientConnections(protocol, list.part), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title">
        <h1>{t("Connections")}</h1>
        {page !== null && (
          <p>
            {pluralize(page.found, "connection")} · <a href={link("connections", "amqp")}>{t("Messaging states and channels")}</a>
          </p>
        )}
        <Search label={t("Find a client, user or address")} value={list.part.name} onInput={list.find} />
      </div>
      <TrafficWarnings warnings={page?.warnings ?? []} />
      <ProtocolCards selected={protocol} />
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.found === 0 ? (
        <p class="panel notice">{t("No connection matches.")}</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="client">{t("Client")}</SortableHeading>
                  <SortableHeading list={list} by="protocol">{t("Protocol")}</SortableHeading>
                  <SortableHeading list={list} by="address">{t("Address")}</SortableHeading>
                  <SortableHeading list={list} by="user">{t("User")}</SortableHeading>
                  <th scope="col">{t("Namespace or vhost")}</th>
                  <SortableHeading list={list} by="node">{t("Node")}</SortableHeading>
                  <SortableHeading list={list} by="requestRate" number>{t("Requests/s")}</SortableHeading>
                  <SortableHeading list={list} by="errors" number>{t("Errors")}</SortableHeading>
                  <SortableHeading list={list} by="connectedAtMs" number>{t("Age")}</SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Row key={each.node + "/" + each.id} connection={each} />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
        </>
      )}
    </>
  );
}

function detailsOf({ reference, vhost, namespace }: ClientConnection): string | null {
  if (reference === "") {
    return null;
  }
  return vhost === "" ? linkWithParams({ namespace }, "coordination", "sessions", reference) : link("connections", reference);
}

function Row({ connection }: { connection: ClientConnection }) {
  const details = detailsOf(connection);
  const label = connection.client || connection.reference;
  const name = label === "" ? <span class="faint">{t("unnamed")}</span> : <Text value={label} max={40} />;
  const scope = connection.vhost || connection.namespace;
  return (
    <tr>
      <th scope="row" class="name">{details === null ? name : <a data-row href={details}>{name}</a>}</th>
      <td>{connection.protocol}</td>
      <td>{connection.address}</td>
      <td>{connection.user !== "" && <Text value={connection.user} />}</td>
      <td>{scope !== "" && <Text value={scope} />}</td>
      <td data-label={t("node")}>{connection.node}</td>
      <td class="number" data-label={t("requests/s")}>{figure(connection.requestRate)}</td>
      <td class={connection.errorRate > 0 ? "number bad" : "number"} data-label={t("errors")}>{count(connection.errors)}</td>
      <td class="number" data-label={t("age")}>{ago(Date.now() - connection.connectedAtMs)}</td>
    </tr>
  );
}
