import { useState } from "preact/hooks";
import { api, type Cluster, type ClusterGroup, type ClusterNode } from "./api";
import { bytes, count, pluralize } from "./format";
import { usePolled } from "./polling";
import { live, useLive } from "./live";
import { CancelReplicaMove, NodeActions, Rebalance } from "./node-actions";
import { Text } from "./text";
import { StatusMessage } from "./status-message";

const POLL_INTERVAL_MS = 2_000;
const BANNERS = { HEALTHY: "panel verdict", DEGRADED: "banner warn", HALTED: "banner bad" };

/** Shows the cluster's nodes, raft groups and fault tolerance, and which nodes are safe to stop. */
export function Nodes() {
  const { epoch, overview } = useLive();
  const { value: cluster, problem } = usePolled("cluster", api.cluster, epoch, POLL_INTERVAL_MS);
  const [statusText, setStatusText] = useState("");
  const hasActions = live.isAdmin && cluster !== null && cluster.nodes.length > 1;
  return (
    <>
      <div class="title">
        <h1>Nodes</h1>
        {cluster !== null && <p>{pluralize(cluster.nodes.length, "node")}</p>}
        {hasActions && <Rebalance onResult={setStatusText} />}
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {cluster !== null && (
        <>
          <p class={BANNERS[cluster.state]} role="status">
            {cluster.state === "HEALTHY" && <span class="status ok" />}
            <Text value={cluster.verdict} />
          </p>
          {cluster.moving && (
            <p class="panel notice moving">
              <Text value={cluster.moving} max={1_000} />{" "}
              {hasActions && cluster.movingFrom > 0 && <CancelReplicaMove node={cluster.movingFrom} onResult={setStatusText} />}
            </p>
          )}
          <StatusMessage text={statusText} />
          <Members cluster={cluster} localNode={overview?.node ?? ""} onResult={hasActions ? setStatusText : null} />
          {cluster.moves.length > 0 && <Moves cluster={cluster} />}
          <Groups cluster={cluster} />
        </>
      )}
    </>
  );
}

interface MembersProps extends Pick<MemberProps, "onResult"> {
  cluster: Cluster;
  localNode: string;
}

function Members({ cluster, localNode, onResult }: MembersProps) {
  return (
    <div class="panel scroll">
      <table class="stacks nodes">
        <thead>
          <tr>
            <th scope="col">Node</th>
            <th scope="col">State</th>
            <th scope="col">Safe to stop</th>
            <th scope="col" class="number">Leads</th>
            <th scope="col" class="number">Replicas</th>
            <th scope="col" class="number">Size</th>
            <th scope="col" class="number">Writes</th>
            <th scope="col" class="number">Lag</th>
            <th scope="col">Address</th>
            {onResult !== null && <th scope="col">{""}</th>}
          </tr>
        </thead>
        <tbody>
          {cluster.nodes.map((node) => (
            <Member key={node.node} node={node} isLocal={node.name === localNode} onResult={onResult} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface MemberProps {
  node: ClusterNode;
  isLocal: boolean;
  /** Shows the result of an action. Null if no actions are available. */
  onResult: ((what: string) => void) | null;
}

function Member({ node, isLocal, onResult }: MemberProps) {
  const up = node.state === "up";
  return (
    <tr>
      <th scope="row" class="name">
        <Text value={node.name} /> <span class="faint">{isLocal ? "this node" : `node ${node.node}`}</span>
        {node.leaving ? <span class="tag">leaving</span> : node.drained && <span class="tag">drained</span>}
        {node.excluded && <span class="tag">takes no replicas</span>}
        {node.roles && <span class="tag"><Text value={node.roles.join(", ") + (node.namespace ? ` of ${node.namespace}` : "")} /></span>}
      </th>
      <td>
        <span class={up && node.impairments.length === 0 ? "status ok" : "status bad"}>{[up ? "up" : "down", ...node.impairments].join(", ")}</span>
      </td>
      <td class="stop">
        {up ? <Text value={node.stopSentence} /> : <span class="faint">already down</span>}
      </td>
      <td class="number" data-label="leads">
        {up ? count(node.leads) : "–"}
      </td>
      <td class="number replicas" data-label="replicas">
        {count(node.queueVotes)}
      </td>
      <td class="number" data-label="size">
        {size(node.bytes)}
        {node.freeBytes !== undefined && <div class="faint">{bytes(node.freeBytes)} free</div>}
      </td>
      <td class="number" data-label="writes">
        {size(node.writeBytesPerSecond, "/s")}
      </td>
      <td class={(node.behind ?? 0) > 0 ? "number warn" : "number"} data-label="lag">
        {node.behind === undefined ? "–" : node.behind === 0 ? "none" : pluralize(node.behind, "entry", "entries")}
      </td>
      <td data-label="address">
        {node.address ? <Text value={node.address} /> : "–"}
        {node.release && (
          <div class="faint">
            version <Text value={node.release} />
          </div>
        )}
      </td>
      {onResult !== null && (
        <td>
          <NodeActions node={node} isLocal={isLocal} onResult={onResult} />
        </td>
      )}
    </tr>
  );
}

function size(value: number | undefined, suffix = ""): string {
  return value === undefined ? "–" : bytes(value) + suffix;
}

function nodeNames(cluster: Cluster): (node: number) => string {
  const names = new Map(cluster.nodes.map((node) => [node.node, node.name]));
  return (node) => names.get(node) || `node ${node}`;
}

function Moves({ cluster }: { cluster: Cluster }) {
  const nodeName = nodeNames(cluster);
  return (
    <section aria-label="Replica moves">
      <h2>Replica moves</h2>
      <div class="panel scroll">
        <table class="stacks moves">
          <thead>
            <tr>
              <th scope="col">Group</th>
              <th scope="col">From</th>
              <th scope="col">To</th>
              <th scope="col">Phase</th>
              <th scope="col" class="number">Size</th>
              <th scope="col">Copied</th>
            </tr>
          </thead>
          <tbody>
            {cluster.moves.map((move) => (
              <tr key={move.group}>
                <th scope="row">data {move.group}</th>
                <td data-label="from">
                  <Text value={move.from.map(nodeName).join(", ") || "–"} />
                </td>
                <td data-label="to">
                  <Text value={move.to.map(nodeName).join(", ") || "–"} />
                </td>
                <td data-label="phase">{move.phase}</td>
                <td class="number" data-label="size">
                  {bytes(move.bytes)}
                </td>
                <td data-label="copied">
                  <progress max={100} value={move.percent} aria-label={`Copied part of data group ${move.group}`} /> {move.percent} %
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Groups({ cluster }: { cluster: Cluster }) {
  const nodeName = nodeNames(cluster);
  return (
    <section aria-label="Raft groups">
      <h2>
        Raft groups<small>{cluster.underReplicated > 0 ? `${count(cluster.underReplicated)} under-replicated` : "all replicas are in sync"}</small>
      </h2>
      <div class="panel scroll">
        <table class="stacks groups">
          <thead>
            <tr>
              <th scope="col">Group</th>
              <th scope="col">Leader</th>
              <th scope="col">Voters</th>
              <th scope="col" class="number">Factor</th>
              <th scope="col" class="number">Size</th>
              <th scope="col" class="number">Writes</th>
              <th scope="col" class="number">Entries</th>
              <th scope="col">Lag</th>
            </tr>
          </thead>
          <tbody>
            {cluster.groups.map((group) => (
              <tr key={group.name}>
                <th scope="row">{/^\d/.test(group.name) ? `data ${group.name}` : group.name}</th>
                <td class={group.leader < 0 ? "warn" : ""} data-label="leader">
                  {group.leader < 0 ? "none" : <Text value={nodeName(group.leader)} />}
                </td>
                <td data-label="voters">
                  <Text value={group.voters.map(nodeName).join(", ")} />
                  {group.underReplicated && <span class="warn"> (only {group.inSync.length} in sync)</span>}
                </td>
                <td class="number" data-label="factor">
                  {group.factor ?? "–"}
                </td>
                <td class="number" data-label="size">
                  {size(group.bytes)}
                </td>
                <td class="number" data-label="writes">
                  {size(group.writeBytesPerSecond, "/s")}
                </td>
                <td class="number" data-label="entries">
                  {count(group.endOffset)}
                </td>
                <td data-label="lag">{describeLag(group, nodeName) || "none"}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function describeLag(group: ClusterGroup, nodeName: (node: number) => string): string {
  return Object.entries(group.behind)
    .filter(([, entries]) => entries > 0)
    .map(([node, entries]) => `${nodeName(Number(node))}: ${count(entries)}`)
    .join(", ");
}
