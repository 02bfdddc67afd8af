import type { RaftGroup } from "./api";
import { bytes, count, figure, rateOf } from "./format";
import { Health, RecentEvents } from "./health";
import { fromNode, t, tx } from "./i18n";
import { useLive } from "./live";
import { NoService } from "./banners";
import { OverviewTiles } from "./overview-tiles";
import { TimeRangeTitle, useMetricHistory, type MetricHistory } from "./time-range";
import { Plot } from "./plot";
import { MemoryUse } from "./memory-use";
import { ProtocolCards } from "./protocols";

const perSecond = (n: number) => rateOf(figure(n));

export function Overview() {
  const { overview, protection, needsUser } = useLive();
  const metrics = useMetricHistory();
  if (overview === null || protection === null) {
    return null;
  }
  return (
    <>
      <h1>{t("Overview")}</h1>
      <Health overview={overview} protection={protection} />
      <OverviewTiles overview={overview} protection={protection} />
      <ListenerAccess access={overview.access} />
      {overview.registry.instances === 0 && <NoService overview={overview} namespace="default" />}
      {!needsUser && (
        <>
          <h2>
            {t("Traffic")}<small>{t("on all nodes")}</small>
          </h2>
          <ProtocolCards />
        </>
      )}
      <RecentEvents />
      <TimeRangeTitle />
      <div class="plots">
        <Plot
          title={t("Heartbeats")}
          hint={t("Accepted lease renewals")}
          {...metrics}
          value={(s) => s.heartbeatsPerS}
          format={perSecond}
          minScale={1}
        />
        <Plot
          title={t("Registry changes")}
          hint={t("Instances added, changed or removed")}
          {...metrics}
          value={(s) => s.changesPerS}
          format={perSecond}
          minScale={1}
        />
        <Plot
          title={t("Instances")}
          hint={t("Registered instances in any status")}
          {...metrics}
          value={(s) => s.instances}
          format={count}
          minScale={4}
        />
        <Plot
          title={t("Journal writes")}
          hint={t("Bytes appended to the journal by all raft groups")}
          {...metrics}
          value={(s) => s.bytesPerS}
          format={(n) => rateOf(bytes(n))}
          minScale={1024}
          inBytes
        />
        <Plot
          title={t("Journal sync time")}
          hint={t("Mean time to sync appended bytes to disk")}
          {...metrics}
          value={(s) => s.syncMs}
          format={(n) => t("{count} ms", { count: figure(n) })}
          minScale={1}
        />
        <Plot
          title={t("Memory in use")}
          hint={t("Excludes garbage. The maximum heap size of the node's JVM is {size}", { size: bytes(overview.memory.heapMaxBytes) })}
          {...metrics}
          value={(s) => s.memoryBytes}
          format={(n) => bytes(n)}
          minScale={64 << 20}
          inBytes
        />
      </div>
      {!overview.messaging.hidden && <QueueHistory metrics={metrics} />}
      <RaftGroups groups={overview.groups} />
      <MemoryUse memory={overview.memory} />
    </>
  );
}

function QueueHistory({ metrics }: { metrics: MetricHistory }) {
  return (
    <>
      <h2>{t("Queues of all virtual hosts")}</h2>
      <div class="plots four">
        <Plot
          title={t("Ready")}
          hint={t("Messages ready for delivery in all queues")}
          {...metrics}
          value={(s) => s.ready}
          format={count}
          minScale={10}
        />
        <Plot
          title={t("Unacked")}
          hint={t("Messages delivered but not yet acknowledged")}
          {...metrics}
          value={(s) => s.unacked}
          format={count}
          minScale={10}
        />
        <Plot
          title={t("Published on this node")}
          hint={t("Messages accepted by the queues that this node leads; a message routed to three queues counts three times")}
          {...metrics}
          value={(s) => s.publishedPerS}
          format={perSecond}
          minScale={1}
        />
        <Plot
          title={t("Delivered by this node")}
          hint={t("Messages delivered from the queues that this node leads")}
          {...metrics}
          value={(s) => s.deliveredPerS}
          format={perSecond}
          minScale={1}
        />
      </div>
    </>
  );
}

/** Shows which clients each listener accepts. */
function ListenerAccess({ access }: { access: Record<string, string> }) {
  const audiences = [...new Set(Object.values(access))];
  return (
    <p class="faint open-to">
      {audiences.map((each, i) => {
        const values = { audience: <b>{fromNode(each)}</b>, ports: Object.keys(access).filter((port) => access[port] === each).join(", ") };
        return <span key={each}>{i === 0 ? tx("Open to {audience}: {ports}", values) : <>; {tx("to {audience}: {ports}", values)}</>}</span>;
      })}
    </p>
  );
}

function RaftGroups({ groups }: { groups: RaftGroup[] }) {
  const led = groups.filter((group) => group.role === "LEADER").length;
  return (
    <details class="groups" open={led < groups.length}>
      <summary>
        <h2>
          {t("Raft groups")}
          <small>
            {t("{led} of {count} led by this node", { led, count: groups.length })}
          </small>
        </h2>
      </summary>
      <div class="panel scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">{t("raft|Group")}</th>
              <th scope="col">{t("Local role")}</th>
              <th scope="col" class="number">{t("Leader")}</th>
              <th scope="col" class="number">{t("Term")}</th>
              <th scope="col" class="number">{t("Applied")}</th>
              <th scope="col" class="number">{t("Log end")}</th>
              <th scope="col" class="number">{t("Last snapshot")}</th>
              <th scope="col" class="number">{t("Pending")}</th>
            </tr>
          </thead>
          <tbody>
            {groups.map((group) => (
              <tr key={group.id}>
                <th scope="row">{/^\d/.test(group.name) ? t("data {name}", { name: group.name }) : fromNode(group.name)}</th>
                <td>{fromNode(group.role.toLowerCase())}</td>
                <td class="number">{group.leader < 0 ? t("none") : group.leader}</td>
                <td class="number">{count(group.term)}</td>
                <td class="number">{count(group.appliedOffset)}</td>
                <td class="number">{count(group.endOffset)}</td>
                <td class="number">{group.snapshotOffset > 0 ? count(group.snapshotOffset) : t("none")}</td>
                <td class="number">{bytes(group.bytesUnderWay)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
