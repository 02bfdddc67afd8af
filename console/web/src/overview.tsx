import type { RaftGroup } from "./api";
import { bytes, count, figure } from "./format";
import { Health, RecentEvents } from "./health";
import { useLive } from "./live";
import { NoService } from "./banners";
import { OverviewTiles } from "./overview-tiles";
import { TimeRangeTitle, useMetricHistory } from "./time-range";
import { Plot } from "./plot";
import { MemoryUse } from "./memory-use";
import { ProtocolCards } from "./protocols";

const perSecond = (n: number) => figure(n) + "/s";

export function Overview() {
  const { overview, protection, needsUser } = useLive();
  const metrics = useMetricHistory();
  if (overview === null || protection === null) {
    return null;
  }
  return (
    <>
      <h1>Overview</h1>
      <Health overview={overview} protection={protection} />
      <OverviewTiles overview={overview} protection={protection} />
      <ListenerAccess access={overview.access} />
      {overview.registry.instances === 0 && <NoService overview={overview} namespace="default" />}
      {!needsUser && (
        <>
          <h2>
            Traffic<small>on all nodes</small>
          </h2>
          <ProtocolCards />
        </>
      )}
      <RecentEvents />
      <TimeRangeTitle />
      <div class="plots">
        <Plot
          title="Heartbeats"
          hint="Accepted lease renewals"
          {...metrics}
          value={(s) => s.heartbeatsPerS}
          format={perSecond}
          minScale={1}
        />
        <Plot
          title="Registry changes"
          hint="Instances added, changed or removed"
          {...metrics}
          value={(s) => s.changesPerS}
          format={perSecond}
          minScale={1}
        />
        <Plot
          title="Instances"
          hint="Registered instances in any status"
          {...metrics}
          value={(s) => s.instances}
          format={count}
          minScale={4}
        />
        <Plot
          title="Journal writes"
          hint="Bytes appended to the journal by all raft groups"
          {...metrics}
          value={(s) => s.bytesPerS}
          format={(n) => bytes(n) + "/s"}
          minScale={1024}
          inBytes
        />
        <Plot
          title="Journal sync time"
          hint="Mean time to sync appended bytes to disk"
          {...metrics}
          value={(s) => s.syncMs}
          format={(n) => figure(n) + " ms"}
          minScale={1}
        />
        <Plot
          title="Memory in use"
          hint={`Excludes garbage. The maximum heap size of the node's JVM is ${bytes(overview.memory.heapMaxBytes)}`}
          {...metrics}
          value={(s) => s.memoryBytes}
          format={(n) => bytes(n)}
          minScale={64 << 20}
          inBytes
        />
      </div>
      <RaftGroups groups={overview.groups} />
      <MemoryUse memory={overview.memory} />
    </>
  );
}

/** Shows which clients each listener accepts. */
function ListenerAccess({ access }: { access: Record<string, string> }) {
  const audiences = [...new Set(Object.values(access))];
  return (
    <p class="faint open-to">
      {audiences.map((each, i) => (
        <span key={each}>
          {i === 0 ? "Open to " : "; to "}
          <b>{each}</b>: {Object.keys(access).filter((port) => access[port] === each).join(", ")}
        </span>
      ))}
    </p>
  );
}

function RaftGroups({ groups }: { groups: RaftGroup[] }) {
  const led = groups.filter((group) => group.role === "LEADER").length;
  return (
    <details class="groups" open={led < groups.length}>
      <summary>
        <h2>
          Raft groups
          <small>
            {led} of {groups.length} led by this node
          </small>
        </h2>
      </summary>
      <div class="panel scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">Group</th>
              <th scope="col">Local role</th>
              <th scope="col" class="number">Leader</th>
              <th scope="col" class="number">Term</th>
              <th scope="col" class="number">Applied</th>
              <th scope="col" class="number">Log end</th>
              <th scope="col" class="number">Last snapshot</th>
              <th scope="col" class="number">Pending</th>
            </tr>
          </thead>
          <tbody>
            {groups.map((group) => (
              <tr key={group.id}>
                <th scope="row">{/^\d/.test(group.name) ? `data ${group.name}` : group.name}</th>
                <td>{group.role.toLowerCase()}</td>
                <td class="number">{group.leader < 0 ? "none" : group.leader}</td>
                <td class="number">{count(group.term)}</td>
                <td class="number">{count(group.appliedOffset)}</td>
                <td class="number">{count(group.endOffset)}</td>
                <td class="number">{group.snapshotOffset > 0 ? count(group.snapshotOffset) : "none"}</td>
                <td class="number">{bytes(group.bytesUnderWay)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
