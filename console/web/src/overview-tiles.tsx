import { api, type Overview, type Protection } from "./api";
import { type KvStore, kvApi } from "./api/kv";
import { protectedScopes } from "./banners";
import { ago, bytes, count, pluralize } from "./format";
import { link, linkWithParams } from "./hash-router";
import { t, verbatim } from "./i18n";
import { live } from "./live";
import { Tile } from "./page-parts";
import { usePolled } from "./polling";

const POLL_INTERVAL_MS = 5_000;

const known = (n: number | undefined) => (n === undefined ? "–" : count(n));

/** One tile for each feature, with a link to its page. */
export function OverviewTiles({ overview, protection }: { overview: Overview; protection: Protection }) {
  const { registry, messaging, journal, log, gateway, coordination, transactions, configuration, keyspace } = overview;
  const held = protectedScopes(protection).length;
  return (
    <dl class="tiles panel features">
      <Tile name={t("Node")} href={link("nodes")} value={overview.node} note={`${overview.version} (${overview.commit})`} />
      <Tile name={t("Uptime")} value={ago(overview.uptimeMs)} />
      <Tile
        name={t("Journal")}
        value={journal.failed ? t("failed") : journal.full ? t("full") : bytes(journal.segments * journal.segmentBytes)}
        note={journal.failed ? t("no writes until restart") : journal.full ? t("writes are rejected") : pluralize(journal.segments, "segment")}
        warn={journal.failed || journal.full}
      />
      <Tile name={t("Services")} href={link("registry")} value={count(registry.services)} />
      <Tile name={t("Instances")} href={link("registry")} value={count(registry.instances)} note={t("{count} up", { count: count(registry.statuses.UP ?? 0) })} />
      <Tile name={t("Eviction protection")} value={!protection.enabled ? t("off") : held > 0 ? t("active") : t("on")} warn={!protection.enabled || held > 0} />
      {configuration && <Tile name={t("count|Documents")} href={link("documents")} value={count(configuration.documents)} />}
      {keyspace && <Tile name={t("Redis keys")} href={link("redis")} value={count(keyspace.keys)} note={bytes(keyspace.bytes)} />}
      {coordination && <Tile name={t("Znodes")} href={link("coordination")} value={count(coordination.znodes)} note={pluralize(coordination.sessions, "session")} />}
      {gateway && <Tile name={t("Gateway routes")} href={link("routes")} value={count(gateway.routes)} note={pluralize(gateway.requests, "request")} />}
      {transactions && <Tile name={t("Open transactions")} href={link("transactions")} value={count(transactions.open)} note={t("{count} succeeded", { count: count(transactions.succeeded) })} warn={transactions.parked > 0} />}
      {log && <Tile name={t("Topics")} href={link("topics")} value={count(log.topics)} note={pluralize(log.records, "record")} />}
      {!messaging.hidden && (
        <>
          <Tile name={t("Queues")} href={link("queues")} value={count(messaging.queues)} note={pluralize(messaging.connections, "connection")} />
          <Tile name={t("Messages")} href={link("queues")} value={count(messaging.ready)} note={t("ready")} />
        </>
      )}
      {!live.needsUser && <ProtocolTiles />}
    </dl>
  );
}

function ProtocolTiles() {
  const { value: protocols } = usePolled("protocols", api.protocols, 0, POLL_INTERVAL_MS);
  const connections = (prefix: string) => known(protocols?.items.filter((each) => each.protocol.startsWith(prefix)).reduce((sum, each) => sum + each.connections, 0));
  return (
    <>
      <Tile name="RocketMQ" href={link("rocketmq")} value={connections("rocketmq")} note={t("count|connected")} />
      <Tile name="MQTT" href={link("mqtt")} value={connections("mqtt")} note={t("count|connected")} />
      <Tile name="JMS (OpenWire)" href={link("jms")} value={connections("openwire")} note={t("count|connected")} />
      <Tile name="STOMP" href={linkWithParams({ protocol: "stomp" }, "connections")} value={connections("stomp")} note={t("count|connected")} />
      {/* The roles that may write are also those that may list keys. */}
      {live.canWrite ? (
        <>
          <KeyCountTile name={t("etcd keys")} store="etcd" />
          <KeyCountTile name={t("Consul keys")} store="consul" />
        </>
      ) : (
        <>
          <Tile name={verbatim("etcd")} href={link("etcd", "leases")} value={connections("etcd")} note={t("count|connected")} />
          <Tile name={verbatim("Consul")} href={link("consul", "leases")} value={connections("consul")} note={t("count|connected")} />
        </>
      )}
    </>
  );
}

/** Counts the keys in the selected namespace, because the overview has only the sum of both stores. */
function KeyCountTile({ name, store }: { name: string; store: KvStore }) {
  const { namespace } = live;
  const { value } = usePolled(`${store} ${namespace}`, () => kvApi.keyCount(store), 0, POLL_INTERVAL_MS);
  return <Tile name={name} href={link(store)} value={known(value ?? undefined)} note={t("in {namespace}", { namespace })} />;
}
