import { useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { api, type Channel, type Connection as ConnectionInfo, type ConnectionDetails } from "./api";
import { Dialog } from "./dialog";
import { ago, bytes, count, dateTime, pluralize, rateOf } from "./format";
import { clauses, fromNode, t } from "./i18n";
import { usePolled } from "./polling";
import { TrafficWarnings } from "./protocols";
import { live, useLive } from "./live";
import { SortableHeading, Pager, useListControls, useScrollToTop } from "./paging";
import { Search, onRowKeyDown } from "./search";
import { FieldTable, Text } from "./text";

const POLL_INTERVAL_MS = 1_000;
const KINDS: Record<string, string> = { running: "ok", blocked: "warn" };

/** Lists the AMQP, OpenWire, STOMP and MQTT connections of all nodes. */
export function MessagingConnections() {
  const list = useListControls("connectedAtMs");
  const { value: page, problem } = usePolled("connections " + JSON.stringify(list.part), () => api.connections(list.part), 0, POLL_INTERVAL_MS);
  return (
    <>
      <a class="up" href={linkBack("connections")}>
        {t("All connections")}
      </a>
      <div class="title">
        <h1>{t("Messaging connections")}</h1>
        {page !== null && <p>{pluralize(page.total, "connection")}</p>}
        <Search label={t("Find a client, user or address")} value={list.part.name} onInput={list.find} />
      </div>
      <TrafficWarnings warnings={page?.warnings ?? []} />
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.total === 0 ? (
        <p class="panel notice">{t("No messaging client is connected.")}</p>
      ) : page.found === 0 ? (
        <p class="panel notice">{t("No client, user or address matches the search.")}</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="name">{t("Client")}</SortableHeading>
                  <SortableHeading list={list} by="user">{t("User")}</SortableHeading>
                  <th scope="col">{t("Virtual host")}</th>
                  <th scope="col">{t("Protocol")}</th>
                  <th scope="col">{t("State")}</th>
                  <SortableHeading list={list} by="channels" number>{t("Channels")}</SortableHeading>
                  <th scope="col" class="number">{t("From client")}</th>
                  <th scope="col" class="number">{t("To client")}</th>
                  <SortableHeading list={list} by="connectedAtMs" number>{t("Age")}</SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Row key={each.id} connection={each} />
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

function State({ state }: { state: string }) {
  return <span class={`status ${KINDS[state] ?? "off"}`}>{fromNode(state)}</span>;
}

function Row({ connection }: { connection: ConnectionInfo }) {
  return (
    <tr>
      <th scope="row" class="name">
        <a data-row class="row" href={link("connections", connection.id)}>
          <Text value={connection.client || connection.name} />
        </a>
        <div class="faint">
          {clauses(connection.name, connection.node !== "" && t("node {node}", { node: connection.node }))}
        </div>
      </th>
      <td>
        <Text value={connection.user} />
      </td>
      <td>
        <Text value={connection.vhost} />
      </td>
      <td>{connection.protocol}</td>
      <td>
        <State state={connection.state} />
      </td>
      <td class="number" data-label={t("channels")}>{count(connection.channels)}</td>
      <td class="number" data-label={t("from client")}>{rateOf(bytes(connection.bytesInRate))}</td>
      <td class="number" data-label={t("to client")}>{rateOf(bytes(connection.bytesOutRate))}</td>
      <td class="number" data-label={t("age")}>{ago(Date.now() - connection.connectedAtMs)}</td>
    </tr>
  );
}

/** Shows a connection with its client properties, channels and consumers. */
export function Connection({ id }: { id: string }) {
  useScrollToTop();
  useLive();
  const { value: connection, notFound } = usePolled("connection " + id, () => api.connection(id), 0, POLL_INTERVAL_MS);
  /** The channel to close, or 0 for the whole connection. */
  const [closing, setClosing] = useState<number | null>(null);
  const canWrite = live.canWrite && !notFound;
  return (
    <>
      <a class="up" href={linkBack("connections")}>
        {t("All connections")}
      </a>
      <div class="title">
        <h1>{connection === null ? t("Connection") : <Text value={connection.client || connection.name} />}</h1>
        {connection !== null && !notFound && (
          <p>
            <State state={connection.state} />
          </p>
        )}
        {connection !== null && canWrite && (
          <div class="buttons">
            <button type="button" class="danger" onClick={() => setClosing(0)}>
              {t("Close connection…")}
            </button>
          </div>
        )}
      </div>
      {notFound ? (
        <p class="panel notice">{t("This connection is closed.")}</p>
      ) : (
        connection !== null && (
          <>
            <Details connection={connection} />
            <h2>
              {t("Channels")}<small>{count(connection.channelItems.length)}</small>
            </h2>
            {connection.channelItems.length === 0 ? (
              <p class="panel notice">{t("No channels.")}</p>
            ) : (
              <div class="panel scroll">
                <table class="channels">
                  <thead>
                    <tr>
                      <th scope="col" class="number">{t("Channel")}</th>
                      <th scope="col">{t("Consumers")}</th>
                      <th scope="col">{t("Mode")}</th>
                      <th scope="col" class="number">{t("Prefetch")}</th>
                      <th scope="col" class="number">{t("Unacked")}</th>
                      <th scope="col" class="number">{t("Unconfirmed")}</th>
                      <th scope="col" class="number">{t("Published")}</th>
                      <th scope="col" class="number">{t("Delivered")}</th>
                      {canWrite && <th scope="col">{""}</th>}
                    </tr>
                  </thead>
                  <tbody>
                    {connection.channelItems.map((each) => (
                      <ChannelRow
                        key={each.number}
                        vhost={connection.vhost}
                        channel={each}
                        close={canWrite ? () => setClosing(each.number) : null}
                      />
                    ))}
                  </tbody>
                </table>
              </div>
            )}
            <h2>{t("Client properties")}</h2>
            <div class="panel">
              <FieldTable fields={connection.clientProperties} />
            </div>
          </>
        )
      )}
      {closing !== null && connection !== null && (
        <Dialog
          title={closing === 0 ? t("Close connection") : t("Close channel {closing}", { closing })}
          action={t("Close")}
          danger
          close={() => setClosing(null)}
          run={async () => {
            await (closing === 0 ? api.closeConnection(id) : api.closeChannel(id, closing));
          }}
        >
          <p>
            {closing === 0
              ? t("{channels} will be closed with the connection, and unacked messages will be requeued. Many clients reconnect automatically.", { channels: pluralize(connection.channels, "channel") })
              : t("The connection stays open. The channel's consumers will be cancelled, and unacked messages will be requeued. Many clients reopen the channel automatically.")}
          </p>
        </Dialog>
      )}
    </>
  );
}

function Details({ connection }: { connection: ConnectionDetails }) {
  return (
    <dl class="panel details connection">
      <Detail name={t("Address")} value={connection.name} />
      {connection.node !== "" && <Detail name={t("Node")} value={connection.node} />}
      <Detail name={t("User")} value={connection.user} />
      <Detail name={t("Virtual host")} value={connection.vhost} />
      <Detail name={t("time|Connected")} value={`${dateTime(connection.connectedAtMs)}, ${ago(Date.now() - connection.connectedAtMs)}`} />
      <Detail name={t("Protocol")} value={connection.tls ? t("{protocol} over TLS", { protocol: connection.protocol }) : connection.protocol} />
      <Detail name={t("Auth mechanism")} value={connection.authMechanism} />
      <Detail name={t("Heartbeat")} value={connection.heartbeatSeconds === 0 ? t("none") : t("every {heartbeatSeconds} s", { heartbeatSeconds: connection.heartbeatSeconds })} />
      <Detail name={t("Max frame size")} value={bytes(connection.frameMax)} />
      <Detail name={t("From client")} value={`${bytes(connection.bytesIn)}, ${rateOf(bytes(connection.bytesInRate))}`} />
      <Detail name={t("To client")} value={`${bytes(connection.bytesOut)}, ${rateOf(bytes(connection.bytesOutRate))}`} />
    </dl>
  );
}

function Detail({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <Text value={value} />
      </dd>
    </div>
  );
}

function ChannelRow({ vhost, channel, close }: { vhost: string; channel: Channel; close: (() => void) | null }) {
  const prefetch = channel.globalPrefetch || channel.prefetch;
  return (
    <tr>
      <td class="number">{channel.number}</td>
      <td class="name">
        {channel.consumerItems.length === 0 ? (
          <span class="faint">{t("none")}</span>
        ) : (
          channel.consumerItems.slice(0, 20).map((each, at) => (
            <div key={at}>
              <a href={link("queues", vhost, each.queue)}>
                <Text value={each.queue} />
              </a>{" "}
              <span class="faint">
                <Text value={each.tag} />
              </span>
            </div>
          ))
        )}
        {channel.consumerItems.length > 20 && <div class="faint">{t("and {count} more", { count: count(channel.consumerItems.length - 20) })}</div>}
      </td>
      <td>{[channel.confirm && t("confirms"), channel.transactional && t("transactions")].filter(Boolean).join(", ") || "–"}</td>
      <td class="number">{prefetch === 0 ? t("no limit") : count(prefetch)}</td>
      <td class="number">{count(channel.unacked)}</td>
      <td class="number">{count(channel.unconfirmed)}</td>
      <td class="number">{count(channel.published)}</td>
      <td class="number">{count(channel.delivered)}</td>
      {close !== null && (
        <td>
          <button type="button" class="danger" aria-label={t("Close channel {number}", { number: channel.number })} onClick={close}>
            {t("Close…")}
          </button>
        </td>
      )}
    </tr>
  );
}
