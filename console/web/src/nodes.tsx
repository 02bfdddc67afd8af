import { useState } from "preact/hooks";
import { api, type Cluster, type ClusterGroup, type ClusterNode } from "./api";
import { bytes, count, pluralize, rateOf } from "./format";
import { clauses, fromNode, reportFromNode, t, tx } from "./i18n";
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
        <h1>{t("Nodes")}</h1>
        {cluster !== null && <p>{pluralize(cluster.nodes.length, "node")}</p>}
        {hasActions && <Rebalance onResult={setStatusText} />}
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {cluster !== null && (
        <>
          <p class={BANNERS[cluster.state]} role="status">
            {cluster.state === "HEALTHY" && <span class="status ok" />}
            <Text value={reportFromNode(cluster.verdict)} />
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
            <th scope="col">{t("Node")}</th>
            <th scope="col">{t("State")}</th>
            <th scope="col">{t("Safe to stop")}</th>
            <th scope="col" class="number">{t("Leads")}</th>
            <th scope="col" class="number">{t("Replicas")}</th>
            <th scope="col" class="number">{t("Size")}</th>
            <th scope="col" class="number">{t("Writes")}</th>
            <th scope="col" class="number">{t("replication|Lag")}</th>
            <th scope="col">{t("Address")}</th>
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
        <Text value={node.name} /> <span class="faint">{isLocal ? t("this node") : t("node {node}", { node: node.node })}</span>
        {node.leaving ? <span class="tag">{t("leaving")}</span> : node.drained && <span class="tag">{t("drained")}</span>}
        {node.excluded && <span class="tag">{t("takes no replicas")}</span>}
        {node.roles && <span class="tag"><Text value={node.namespace ? t("{roles} of {namespace}", { roles: node.roles.join(", "), namespace: node.namespace }) : node.roles.join(", ")} /></span>}
      </th>
      <td>
        <span class={up && node.impairments.length === 0 ? "status ok" : "status bad"}>{clauses(up ? t("up") : t("down"), ...node.impairments.map(fromNode))}</span>
      </td>
      <td class="stop">
        {up ? <Text value={reportFromNode(node.stopSentence)} /> : <span class="faint">{t("already down")}</span>}
      </td>
      <td class="number" data-label={t("leads")}>
        {up ? count(node.leads) : "–"}
      </td>
      <td class="number replicas" data-label={t("replicas")}>
        {count(node.queueVotes)}
      </td>
      <td class="number" data-label={t("size")}>
        {size(node.bytes)}
        {node.freeBytes !== undefined && <div class="faint">{t("{size} free", { size: bytes(node.freeBytes) })}</div>}
      </td>
      <td class="number" data-label={t("writes")}>
        {size(node.writeBytesPerSecond, rateOf)}
      </td>
      <td class={(node.behind ?? 0) > 0 ? "number warn" : "number"} data-label={t("replication|lag")}>
        {node.behind === undefined ? "–" : node.behind === 0 ? t("none") : pluralize(node.behind, "entry", "entries")}
      </td>
      <td data-label={t("address")}>
        {node.address ? <Text value={node.address} /> : "–"}
        {node.release && (
          <div class="faint">
            {tx("version {release}", { release: <Text value={node.release} /> })}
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

function size(value: number | undefined, withUnit = (amount: string) => amount): string {
  return value === undefined ? "–" : withUnit(bytes(value));
}

function nodeNames(cluster: Cluster): (node: number) => string {
  const names = new Map(cluster.nodes.map((node) => [node.node, node.name]));
  return (node) => names.get(node) || t("node {node}", { node });
}

function Moves({ cluster }: { cluster: Cluster }) {
  const nodeName = nodeNames(cluster);
  return (
    <section aria-label={t("Replica moves")}>
      <h2>{t("Replica moves")}</h2>
      <div class="panel scroll">
        <table class="stacks moves">
          <thead>
            <tr>
              <th scope="col">{t("raft|Group")}</th>
              <th scope="col">{t("From")}</th>
              <th scope="col">{t("To")}</th>
              <th scope="col">{t("Phase")}</th>
              <th scope="col" class="number">{t("Size")}</th>
              <th scope="col">{t("Copied")}</th>
            </tr>
          </thead>
          <tbody>
            {cluster.moves.map((move) => (
              <tr key={move.group}>
                <th scope="row">{t("data {group}", { group: move.group })}</th>
                <td data-label={t("from")}>
                  <Text value={move.from.map(nodeName).join(", ") || "–"} />
                </td>
                <td data-label={t("to")}>
                  <Text value={move.to.map(nodeName).join(", ") || "–"} />
                </td>
                <td data-label={t("phase")}>{fromNode(move.phase)}</td>
                <td class="number" data-label={t("size")}>
                  {bytes(move.bytes)}
                </td>
                <td data-label={t("copied")}>
                  <progress max={100} value={move.percent} aria-label={t("Copied part of data group {group}", { group: move.group })} /> {move.percent} %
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
    <section aria-label={t("Raft groups")}>
      <h2>
        {t("Raft groups")}<small>{cluster.underReplicated > 0 ? t("{count} under-replicated", { count: count(cluster.underReplicated) }) : t("all replicas are in sync")}</small>
      </h2>
      <div class="panel scroll">
        <table class="stacks groups">
          <thead>
            <tr>
              <th scope="col">{t("raft|Group")}</th>
              <th scope="col">{t("Leader")}</th>
              <th scope="col">{t("Voters")}</th>
              <th scope="col" class="number">{t("Factor")}</th>
              <th scope="col" class="number">{t("Size")}</th>
              <th scope="col" class="number">{t("Writes")}</th>
              <th scope="col" class="number">{t("Entries")}</th>
              <th scope="col">{t("replication|Lag")}</th>
            </tr>
          </thead>
          <tbody>
            {cluster.groups.map((group) => (
              <tr key={group.name}>
                <th scope="row">{/^\d/.test(group.name) ? t("data {name}", { name: group.name }) : fromNode(group.name)}</th>
                <td class={group.leader < 0 ? "warn" : ""} data-label={t("leader")}>
                  {group.leader < 0 ? t("none") : <Text value={nodeName(group.leader)} />}
                </td>
                <td data-label={t("voters")}>
                  <Text value={group.voters.map(nodeName).join(", ")} />
                  {group.underReplicated && <span class="warn"> {t("(only {count} in sync)", { count: group.inSync.length })}</span>}
                </td>
                <td class="number" data-label={t("factor")}>
                  {group.factor ?? "–"}
                </td>
                <td class="number" data-label={t("size")}>
                  {size(group.bytes)}
                </td>
                <td class="number" data-label={t("writes")}>
                  {size(group.writeBytesPerSecond, rateOf)}
                </td>
                <td class="number" data-label={t("entries")}>
                  {count(group.endOffset)}
                </td>
                <td data-label={t("replication|lag")}>{describeLag(group, nodeName) || t("none")}</td>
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
