import { api, type Overview, type Protection } from "./api";
import { protectedScopes } from "./banners";
import { ago, bytes, count, pluralize } from "./format";
import { link, linkWithParams } from "./hash-router";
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
      <Tile name="Node" href={link("nodes")} value={overview.node} note={`${overview.version} (${overview.commit})`} />
      <Tile name="Uptime" value={ago(overview.uptimeMs)} />
      <Tile
        name="Journal"
        value={journal.failed ? "failed" : journal.full ? "full" : bytes(journal.segments * journal.segmentBytes)}
        note={journal.failed ? "no writes until restart" : journal.full ? "writes are rejected" : pluralize(journal.segments, "segment")}
        warn={journal.failed || journal.full}
      />
      <Tile name="Services" href={link("registry")} value={count(registry.services)} />
      <Tile name="Instances" href={link("registry")} value={count(registry.instances)} note={`${count(registry.statuses.UP ?? 0)} up`} />
      <Tile name="Eviction protection" value={!protection.enabled ? "off" : held > 0 ? "active" : "on"} warn={!protection.enabled || held > 0} />
      {configuration && <Tile name="Documents" href={link("documents")} value={count(configuration.documents)} />}
      {keyspace && <Tile name="Redis keys" href={link("redis")} value={count(keyspace.keys)} note={bytes(keyspace.bytes)} />}
      {coordination && <Tile name="Znodes" href={link("coordination")} value={count(coordination.znodes)} note={pluralize(coordination.sessions, "session")} />}
      {gateway && <Tile name="Gateway routes" href={link("routes")} value={count(gateway.routes)} note={pluralize(gateway.requests, "request")} />}
      {transactions && <Tile name="Open transactions" href={link("transactions")} value={count(transactions.open)} note={`${count(transactions.succeeded)} succeeded`} warn={transactions.parked > 0} />}
      {log && <Tile name="Topics" href={link("topics")} value={count(log.topics)} note={pluralize(log.records, "record")} />}
      {!messaging.hidden && (
        <>
          <Tile name="Queues" href={link("queues")} value={count(messaging.queues)} note={pluralize(messaging.connections, "connection")} />
          <Tile name="Messages" href={link("queues")} value={count(messaging.ready)} note="ready" />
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
      <Tile name="RocketMQ" href={link("rocketmq")} value={connections("rocketmq")} note="connected" />
      <Tile name="MQTT" href={link("mqtt")} value={connections("mqtt")} note="connected" />
      <Tile name="JMS (OpenWire)" href={link("jms")} value={connections("openwire")} note="connected" />
      <Tile name="STOMP" href={linkWithParams({ protocol: "stomp" }, "connections")} value={connections("stomp")} note="connected" />
    </>
  );
}
