// Generated from openapi.yaml by `npm run types`. Do not edit.

/**
 * A predicate or filter in Spring Cloud Gateway syntax: a shortcut such as Path=/orders/**, or a `name` with `args`.
 */
export type Clause =
  | string
  | {
      name: string;
      args?: {
        [k: string]: unknown;
      };
    };
export type Role = "ADMIN" | "OPERATOR" | "VIEWER" | "SERVICE" | "CLIENT" | "MONITOR";
export type Password = string;
export type Status = "UP" | "DOWN" | "STARTING" | "OUT_OF_SERVICE" | "UNKNOWN";
/**
 * `http` covers the admin API, the console and metrics. The routes for users and messaging are an exception: they require credentials as soon as a user exists.
 */
export type Port = "eureka" | "grpc" | "http" | "zookeeper";
/**
 * The namespace of the user's requests that name none; `default` unless it was set. Setting it creates the namespace.
 * A bound user's home must be `default` or one of its namespaces.
 *
 */
export type Home = string;
/**
 * The namespaces that the user is bound to. If empty, the user can access all namespaces.
 *
 * @maxItems 32
 */
export type Namespaces = string[];
/**
 * The status of the node, and the stats of each feature that it serves.
 */
export type Overview = NodeSummary & {
  /**
   * The same as `openTo` in `/api/v1/access`.
   */
  access: {
    [k: string]: string;
  };
  registry?: RegistryStats;
  messaging?: MessagingStats;
  log?: TopicStats;
  coordination?: CoordinationStats;
  gateway?: GatewayStats;
  kv?: KvStats;
  keyspace?: KeyspaceStats;
  configuration?: ConfigurationStats;
  transactions?: TransactionStats;
};
/**
 * A protocol that clients log in to, on any of its ports.
 */
export type Protocol =
  | "http"
  | "eureka"
  | "grpc"
  | "amqp"
  | "rabbitmq"
  | "rabbitmq-metrics"
  | "kafka"
  | "zookeeper"
  | "dtm"
  | "seata"
  | "nacos"
  | "redis"
  | "spring-config"
  | "apollo"
  | "consul"
  | "rocketmq"
  | "openwire"
  | "stomp"
  | "mqtt"
  | "etcd";
/**
 * An instance, with the fields of its registration that lists and events omit.
 */
export type InstanceDetails = Instance & {
  /**
   * Comma-separated virtual addresses; empty if there are none.
   */
  vip: string;
  secureVip: string;
  labels: Texts;
  attributes: Texts;
};
/**
 * The traffic of each protocol.
 */
export type Protocols = Page & {
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  items: ProtocolTraffic[];
};
/**
 * The connections of all protocols and nodes.
 */
export type ClientConnections = Page & {
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  items: ClientConnection[];
};
/**
 * The subscribers with the longest lag, and the totals.
 */
export type Subscribers = Page & {
  /**
   * Total number of subscriptions, including those beyond `limit`.
   */
  subscriptions: number;
  /**
   * Number of lagging subscriptions, including those beyond `limit`.
   */
  behind: number;
  items: Subscriber[];
};
/**
 * A global transaction, with its branch calls.
 */
export type Transaction = TransactionRow & {
  /**
   * The reason for the rollback.
   */
  reason: string;
  user: string;
  /**
   * The client's custom data.
   */
  note: string;
  timeoutMs: number;
  /**
   * Time of the next retry or timeout.
   */
  dueMs?: number;
  calls: BranchCall[];
  /**
   * The audit trail of operator actions.
   */
  acts: OperatorAction[];
};
/**
 * An exchange, with the number of its bindings.
 */
export type ExchangeDetails = ExchangeSummary & {
  bindingsFrom: number;
  bindingsTo: number;
  /**
   * Present only for a delayed-message exchange.
   */
  messagesDelayed?: number;
  /**
   * The first 20 of the queues whose dead letter exchange it is.
   */
  deadLetterQueues: string[];
};
/**
 * The queues of a virtual host.
 */
export type QueueList = Page & {
  totals: QueueTotals;
  items: Queue[];
};
/**
 * A message of a queue.
 */
export type QueuedMessage = MessageProperties & {
  exchange: string;
  routingKey: string;
  /**
   * Whether the message may have been delivered before.
   */
  redelivered: boolean;
  /**
   * Quorum queues only: how many times the message was requeued.
   */
  returns: number;
  /**
   * Size of the whole body.
   */
  bytes: number;
  payload: string;
  encoding: "text" | "base64";
  /**
   * Whether `payload` contains only the beginning of the body.
   */
  truncated: boolean;
  /**
   * Peek only: the position in the queue, starting at 1.
   */
  position?: number;
  /**
   * Identifies the message while it is in this queue.
   */
  id: string;
  /**
   * The entries of a JMS map message, or those of a stream message by index. Absent if the body is truncated or exceeds 16 KiB.
   */
  decoded?: {
    [k: string]: unknown;
  };
};
/**
 * The messaging connections of all nodes.
 */
export type ConnectionList = Page & {
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  items: Connection[];
};
/**
 * A client connection, with its channels.
 */
export type ConnectionDetails = Connection & {
  /**
   * The properties that the client reported.
   */
  clientProperties: {
    [k: string]: unknown;
  };
  authMechanism: string;
  channelMax: number;
  frameMax: number;
  heartbeatSeconds: number;
  /**
   * The channels, each with its `consumerItems`.
   */
  channelItems: ChannelDetails[];
};
/**
 * A channel, with its consumers.
 */
export type ChannelDetails = Channel & {
  consumerItems: Consumer[];
};
/**
 * The messaging channels of all nodes.
 */
export type ChannelList = Page & {
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  items: Channel[];
};
/**
 * The messaging consumers of all nodes.
 */
export type ConsumerList = Page & {
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  items: Consumer[];
};
/**
 * The gateway routes in matching order.
 */
export type RouteList = Page & {
  revision: number;
  totals: RouteTotals;
  items: RouteSummary[];
  /**
   * With `cluster=true`, the number of nodes whose stats are missing.
   */
  missingNodes: number;
};
/**
 * A gateway route, with its timeouts.
 */
export type RouteDetails = RouteSummary & {
  /**
   * The revision of all routes, for `ifRevision`.
   */
  revision: number;
  /**
   * With `cluster=true`, the number of nodes whose stats are missing.
   */
  missingNodes: number;
  /**
   * The `predicates` in structured form, which is unambiguous.
   */
  predicateClauses: RouteClause[];
  /**
   * The `filters` in structured form.
   */
  filterClauses: RouteClause[];
  metadata: {
    [k: string]: string;
  };
  connectTimeoutMs: number;
  responseTimeoutMs: number;
  /**
   * The worst-case duration of a request.
   */
  longestMs: number;
  /**
   * The components of `longestMs`.
   */
  longest: string[];
};
/**
 * A znode, without its data.
 */
export type ZnodeSummary = ZnodeStat & {
  bytes: number;
  children: number;
};
/**
 * A znode, with its data and one page of its children.
 */
export type Znode = ZnodeSummary & {
  /**
   * Number of this node's clients that watch the znode.
   */
  watchers: number;
  access: AclEntry[];
  /**
   * The data, if it is UTF-8.
   */
  text?: string;
  /**
   * The data, if it is binary.
   */
  base64?: string;
  items: ZnodeSummary[];
};
/**
 * A znode with its data, ACL and full stat.
 */
export type ExportedZnode = ZnodeStat & {
  pzxid: number;
  aclVersion: number;
  childrenCreated: number;
  access: AclEntry[];
  base64?: string;
};
/**
 * A session, with its ephemeral znodes and its watches on this node.
 */
export type ClientSessionDetails = ClientSession & {
  znodeCount: number;
  znodes: string[];
  watchCount: number;
  watches: string[];
};

export interface AdminApi {
  [k: string]: unknown;
}
export interface Route {
  uri: string;
  /**
   * @default 0
   */
  order?: number;
  predicates?: Clause[];
  filters?: Clause[];
  metadata?: {
    [k: string]: string;
  };
}
export interface Vhost {
  description?: string;
  /**
   * The type of queues that are declared without one. If absent, the setting is unchanged.
   */
  defaultQueueType?: "classic" | "quorum" | "stream";
}
export interface Exchange {
  /**
   * @default "direct"
   */
  type?: string;
  /**
   * @default true
   */
  durable?: boolean;
  /**
   * @default false
   */
  autoDelete?: boolean;
  /**
   * @default false
   */
  internal?: boolean;
  arguments?: {
    [k: string]: unknown;
  };
}
/**
 * The position of a page in its list. The list is in `items`.
 */
export interface Page {
  /**
   * Total number of items. Present only if `page` was given, and always for coordination sessions.
   */
  total?: number;
  /**
   * Number of items that match `name`. Present only if `page` was given.
   */
  found?: number;
  /**
   * The page returned. It is the last page if the requested number is too high.
   */
  page?: number;
  pages?: number;
}
export interface Move {
  /**
   * Another queue in the same virtual host. Required without `toOrigin`.
   */
  target?: string;
  /**
   * Returns each dead letter to the queue in the latest entry of its `x-death` header, with the exchange and routing key that it had there.
   *
   * @default false
   */
  toOrigin?: boolean;
  /**
   * Moves only the peeked message with this `id`.
   */
  id?: string;
  /**
   * Maximum number of messages. One request moves no more than were ready at its start, and at most about 64 MiB. Repeat it to move more.
   *
   * @default 10000
   */
  limit?: number;
}
export interface NewQueue {
  /**
   * @default true
   */
  durable?: boolean;
  /**
   * @default false
   */
  autoDelete?: boolean;
  arguments?: {
    [k: string]: unknown;
  };
}
export interface Limit {
  most: number;
}
export interface Binding {
  source: string;
  destination: string;
  /**
   * @default false
   */
  toExchange?: boolean;
  routingKey?: string;
  arguments?: {
    [k: string]: unknown;
  };
}
export interface Policy {
  pattern: string;
  /**
   * @default "all"
   */
  applyTo?: string;
  /**
   * @default 0
   */
  priority?: number;
  definition?: {
    [k: string]: unknown;
  };
  /**
   * @default false
   */
  operator?: boolean;
}
export interface Permission {
  /**
   * A regular expression. An empty string permits nothing.
   */
  configure?: string;
  write?: string;
  read?: string;
}
export interface Message {
  /**
   * An empty string selects the default exchange.
   */
  exchange?: string;
  routingKey?: string;
  payload?: string;
  /**
   * @default "text"
   */
  encoding?: "text" | "base64";
  contentType?: string;
  correlationId?: string;
  replyTo?: string;
  messageId?: string;
  type?: string;
  headers?: {
    [k: string]: unknown;
  };
  priority?: number;
  ttlMs?: number;
  /**
   * @default true
   */
  persistent?: boolean;
}
export interface Registration {
  host: string;
  /**
   * Default: the host.
   */
  ip?: string;
  /**
   * The plaintext port; 0 or absent for none. Either `port` or `securePort` is required.
   */
  port?: number;
  /**
   * The TLS port.
   */
  securePort?: number;
  /**
   * Comma-separated virtual addresses. Default: the service name.
   */
  vip?: string;
  /**
   * The equivalent of `vip` for TLS.
   */
  secureVip?: string;
  zone?: string;
  /**
   * @default 100
   */
  weight?: number;
  status?: Status;
  /**
   * @default 86400000
   */
  leaseDurationMs?: number;
  /**
   * Expected heartbeat interval; at most the lease duration. Default: the maximum allowed.
   */
  leaseIntervalMs?: number;
  metadata?: Texts;
  labels?: Texts;
  attributes?: Texts;
}
/**
 * At most 1,000 entries and 64 KiB.
 */
export interface Texts {
  [k: string]: string;
}
/**
 * The body of an error response.
 */
export interface Error {
  /**
   * A machine-readable error code.
   */
  code: string;
  /**
   * A human-readable error message.
   */
  message: string;
  /**
   * The values that would have been accepted; can be empty.
   */
  allowed: string;
  /**
   * Every problem, if a change of gateway routes is rejected.
   */
  problems?: string[];
}
/**
 * The body of a response that has only a status to report.
 */
export interface Empty {
  [k: string]: never;
}
/**
 * The status of one node.
 */
export interface NodeSummary {
  node: string;
  version: string;
  /**
   * The seven-character id of the commit that was built. A trailing + means that there were uncommitted changes.
   */
  commit: string;
  uptimeMs: number;
  /**
   * The URL of each listener, by name.
   */
  addresses: {
    [k: string]: string;
  };
  health: Health;
  memory: Memory;
  journal: Journal;
  /**
   * The raft groups that have a replica on this node.
   */
  groups: RaftGroup[];
}
/**
 * Whether the node is healthy and, if not, the problems with advice.
 */
export interface Health {
  state: "HEALTHY" | "DEGRADED" | "NOT_SERVING";
  problems: Problem[];
  /**
   * Observations that deserve attention although the node is healthy.
   */
  notes: string[];
}
/**
 * A health problem of a node.
 */
export interface Problem {
  /**
   * A stable, machine-readable identifier.
   */
  code: string;
  /**
   * What is wrong, and why.
   */
  problem: string;
  /**
   * What to do.
   */
  advice: string;
}
/**
 * The memory use of a node.
 */
export interface Memory {
  /**
   * The memory in use, excluding garbage.
   */
  neededBytes: number;
  heapUsedBytes: number;
  heapMaxBytes: number;
  /**
   * The size that any store can still add, unless its own max is lower.
   */
  roomBytes: number;
  state: MemoryUse;
  /**
   * The stores that share `state`, by name.
   */
  stores: {
    [k: string]: MemoryUse;
  };
  buffers: MemoryUse;
  direct: MemoryUse;
  /**
   * The pools that hold memory, by name, and the part of each protocol or state machine as `pool/owner`. Those on the heap share `buffers`, and the others `direct`.
   */
  pools: {
    [k: string]: MemoryUse;
  };
}
/**
 * The estimated memory of stored state or of buffers.
 */
export interface MemoryUse {
  usedBytes: number;
  /**
   * The size above which requests that need more wait or are rejected.
   */
  limitBytes: number;
}
/**
 * The stats of a node's journal.
 */
export interface Journal {
  end: number;
  synced: number;
  segments: number;
  spareSegments: number;
  segmentBytes: number;
  records: number;
  syncs: number;
  syncNanos: number;
  bytesCutAtStart: number;
  full: boolean;
  failed: boolean;
}
/**
 * The state of a node's replica of a raft group.
 */
export interface RaftGroup {
  id: number;
  name: string;
  role: string;
  term: number;
  /**
   * The leader's node number; -1 if there is no leader.
   */
  leader: number;
  voters: number[];
  appliedOffset: number;
  highWatermark: number;
  endOffset: number;
  snapshotOffset: number;
  logStartOffset: number;
  /**
   * Bytes of pending proposals.
   */
  bytesUnderWay: number;
  rebuilds: number;
  appendedBytes: number;
}
/**
 * The recorded metrics and events of a node.
 */
export interface History {
  /**
   * The node's current time.
   */
  nowMs: number;
  stepMs: number;
  /**
   * The start time of each step, in ascending order. Steps during which the node was not running are omitted.
   */
  atMs: number[];
  /**
   * For each metric, an array of the same length as `atMs`, with null for unknown values. In one-minute steps, rates are averages and gauges are the worst value.
   */
  series: {
    [k: string]: (number | null)[];
  };
  /**
   * Oldest first, at most 2,000.
   */
  events: HistoryEvent[];
}
/**
 * An event in a node's history.
 */
export interface HistoryEvent {
  atMs: number;
  /**
   * NODE, ALARM, RAFT_GROUP, REGISTRY or PROTECTION. More values may be added.
   */
  kind: string;
  text: string;
}
/**
 * The nodes and raft groups of the cluster, and the failures that it can tolerate.
 */
export interface Cluster {
  /**
   * The cluster id.
   */
  cluster: string;
  /**
   * `DEGRADED`: everything works, but the cluster tolerates fewer failures than with all nodes up. `HALTED`: some writes are not possible.
   */
  state: "HEALTHY" | "DEGRADED" | "HALTED";
  /**
   * The failures that the cluster can currently tolerate.
   */
  verdict: string;
  /**
   * The clocks that differ by more than one second; empty if there are none.
   */
  clocks: string;
  /**
   * Whether the cluster can tolerate the loss of a whole zone; empty if fewer than two zones are named.
   */
  zones: string;
  /**
   * A summary of the replica moves, with advice if they stall; empty if no move is in progress.
   */
  moving: string;
  /**
   * The source node of a move that an operator started; 0 if there is none.
   */
  movingFrom: number;
  /**
   * The format level that the nodes write. See `mainstay cluster finalize`.
   */
  format: number;
  /**
   * Whether no replica or leader of a data group is left to move.
   */
  balanced: boolean;
  /**
   * Number of under-replicated raft groups.
   */
  underReplicated: number;
  moves: GroupMove[];
  nodes: ClusterNode[];
  groups: ClusterGroup[];
}
/**
 * A change of the nodes that host a data group.
 */
export interface GroupMove {
  group: string;
  /**
   * The nodes from which the replica is removed.
   */
  from: number[];
  /**
   * The nodes whose new replica is not a voter yet. In the phase `demoting`, all nodes that keep a replica.
   */
  to: number[];
  /**
   * The new replica copies the data and becomes a voter. Then the old one stops voting and is deleted.
   */
  phase: "copying" | "promoting" | "demoting" | "deleting";
  /**
   * The size of one replica.
   */
  bytes: number;
  /**
   * An estimate of how much the slowest new replica has copied.
   */
  percent: number;
}
/**
 * A node of the cluster. The fields from `address` on are absent if it has no membership record.
 */
export interface ClusterNode {
  node: number;
  name: string;
  state: "up" | "away";
  /**
   * Conditions that keep the node from leading any raft group that a healthier node can lead.
   */
  impairments: ("disk-low" | "memory-low" | "slow" | "partitioned")[];
  /**
   * Number of raft groups that the node leads.
   */
  leads: number;
  /**
   * Whether the node has replicas of the data groups.
   */
  copies: boolean;
  /**
   * Number of data groups in which the node is a voter.
   */
  queueVotes: number;
  /**
   * Size of the live messages and snapshots of the node's replicas. Absent while the node is down; so are the next two fields.
   */
  bytes?: number;
  /**
   * Write rate of the node's replicas, averaged over about ten seconds.
   */
  writeBytesPerSecond?: number;
  /**
   * Bytes that new replicas received before they became voters, since the node started.
   */
  copiedBytes?: number;
  /**
   * Free disk space. Absent if unknown.
   */
  freeBytes?: number;
  /**
   * The machine's load average as a percentage of its CPU count. Absent while the node is down.
   */
  busyPercent?: number;
  /**
   * Number of entries that the node has not applied yet, summed over all raft groups. Absent while the node is down.
   */
  behind?: number;
  /**
   * How far the node's clock is ahead of the responding node's clock, in milliseconds.
   */
  clockMs?: number;
  /**
   * Whether the other nodes can continue without this node.
   */
  mayStop: boolean;
  /**
   * `mayStop` as a message, with the reason.
   */
  stopSentence: string;
  /**
   * The address for connections from other nodes.
   */
  address?: string;
  /**
   * The addresses for client connections.
   */
  clients?: {
    [k: string]: string;
  };
  /**
   * Whether the node leads no raft group until it restarts.
   */
  drained?: boolean;
  /**
   * Whether the node is being replaced or removed.
   */
  leaving?: boolean;
  /**
   * Whether the node takes no data replicas because an operator moved them off it.
   */
  excluded?: boolean;
  zone?: string;
  /**
   * The features for which the node is reserved; absent if it has all roles.
   */
  roles?: string[];
  /**
   * The namespace for which the node is reserved, if any.
   */
  namespace?: string;
  release?: string;
}
/**
 * A raft group, as reported by all its replicas.
 */
export interface ClusterGroup {
  name: string;
  /**
   * The leader's node number; -1 if there is no leader.
   */
  leader: number;
  voters: number[];
  endOffset: number;
  /**
   * Number of entries that each replica has not applied yet, keyed by node number.
   */
  behind: {
    [k: string]: number;
  };
  /**
   * The voters that are up and have caught up.
   */
  inSync: number[];
  /**
   * Whether fewer voters are in sync than the group should have in this cluster.
   */
  underReplicated: boolean;
  /**
   * The replication factor of a data group.
   */
  factor?: number;
  /**
   * The size of one replica. Absent if unknown.
   */
  bytes?: number;
  /**
   * The write rate, averaged over about ten seconds. Absent if unknown.
   */
  writeBytesPerSecond?: number;
}
/**
 * Whether a node can be stopped now without an outage.
 */
export interface MayStop {
  mayStop: boolean;
  /**
   * The result as a message, with the reason.
   */
  sentence: string;
}
/**
 * The values with which a new node joins.
 */
export interface Invitation {
  address: string;
  token: string;
  /**
   * Further steps that the operator must take.
   */
  note: string;
}
/**
 * A node after it was drained or undrained.
 */
export interface Drained {
  node: number;
  name: string;
  drained: boolean;
}
/**
 * A change of the cluster's format level.
 */
export interface Upgrade {
  from: number;
  to: number;
  /**
   * The change as a message.
   */
  sentence: string;
}
/**
 * The plan for permanently removing a node.
 */
export interface Removal {
  node: number;
  name: string;
  /**
   * Why the operation is not possible; empty if it is possible.
   */
  objection: string;
  /**
   * Whether the node holds the only replica of some data.
   */
  losesData: boolean;
  steps: string[];
}
/**
 * A node that was removed, or is about to be.
 */
export interface RemovedNode {
  node: number;
  name: string;
  /**
   * Whether the node is still a member and must keep running until its replicas have moved.
   */
  pending: boolean;
}
/**
 * The plan for replacing a node.
 */
export interface Replacement {
  node: number;
  name: string;
  /**
   * Why the operation is not possible; empty if it is possible.
   */
  objection: string;
  /**
   * Whether a new node must join first.
   */
  needsMachine: boolean;
  /**
   * Whether the node holds the only replica of some queues.
   */
  losesData: boolean;
  /**
   * Number of raft groups in which the node is still a voter.
   */
  votes: number;
  steps: string[];
}
/**
 * The node that a request applied to.
 */
export interface NodeNumber {
  node: number;
}
/**
 * Leadership transfers that even out the load of the nodes.
 */
export interface Rebalance {
  moves: LeaderMove[];
  nodes: NodeLoad[];
}
/**
 * A transfer of the leadership of a raft group.
 */
export interface LeaderMove {
  group: string;
  from: string;
  to: string;
  /**
   * The group's share of the total load.
   */
  percent: number;
}
/**
 * A node's share of the load, before and after a rebalance.
 */
export interface NodeLoad {
  node: number;
  name: string;
  percentBefore: number;
  percentAfter: number;
}
/**
 * The placement of the data replicas, and the proposed moves.
 */
export interface CopiesPlan {
  /**
   * Why the operation is not possible; empty if it is possible.
   */
  objection: string;
  moves: ReplicaMove[];
  nodes: NodeCapacity[];
}
/**
 * A move of data replicas between two nodes. The node number 0 stands for the nodes that the cluster chooses.
 */
export interface ReplicaMove {
  from: number;
  fromName: string;
  to: number;
  toName: string;
  why: string;
  steps: string[];
}
/**
 * The disk space and load of a node.
 */
export interface NodeCapacity {
  node: number;
  name: string;
  copies: boolean;
  /**
   * Free disk space; -1 if unknown.
   */
  freeBytes: number;
  journalBytes: number;
  busyPercent: number;
}
/**
 * The totals of the registry, over all namespaces.
 */
export interface RegistryStats {
  services: number;
  instances: number;
  statuses: {
    [k: string]: number;
  };
  beats: number;
  changes: number;
  protection: ProtectionStats;
}
/**
 * The state of eviction protection.
 */
export interface ProtectionStats {
  state: string;
  services: number;
  /**
   * Number of instances whose heartbeats are missing.
   */
  silent: number;
  expected: number;
}
/**
 * The totals of messaging, over all virtual hosts.
 */
export interface MessagingStats {
  connections: number;
  queues: number;
  consumers: number;
  ready: number;
  unacked: number;
  bytes: number;
  published: number;
  delivered: number;
  acked: number;
  redelivered: number;
  duplicates: number;
}
/**
 * The totals of the topics that have replicas on this node.
 */
export interface TopicStats {
  topics: number;
  partitions: number;
  records: number;
  bytes: number;
}
/**
 * The totals of all znode trees.
 */
export interface CoordinationStats {
  znodes: number;
  dataBytes: number;
  sessions: number;
  watches: number;
}
/**
 * The Redis keys of all namespaces. Those on other nodes may lag.
 */
export interface KeyspaceStats {
  keys: number;
  bytes: number;
}
/**
 * The documents of all namespaces.
 */
export interface ConfigurationStats {
  documents: number;
}
/**
 * The totals of this node's gateway.
 */
export interface GatewayStats {
  routes: number;
  requests: number;
  running: number;
}
/**
 * The totals of global transactions.
 */
export interface TransactionStats {
  open: number;
  heldUp: number;
  parked: number;
  oldestMs: number;
  succeeded: number;
  failed: number;
}
/**
 * The totals of etcd and Consul in all namespaces.
 */
export interface KvStats {
  keys: number;
  leases: number;
}
/**
 * The identity of the caller.
 */
export interface Session {
  /**
   * Empty if the caller sent no credentials and none were required.
   */
  user: string;
  role: Role;
  namespaces: Namespaces;
  home: Home;
  /**
   * Whether any users exist.
   */
  users: boolean;
  /**
   * Whether the request was authenticated by a session cookie.
   */
  session: boolean;
}
/**
 * The ways to sign in besides a password.
 */
export interface SignInMethods {
  singleSignOn: boolean;
}
/**
 * A sign-in that has begun at the OpenID provider.
 */
export interface Authorization {
  /**
   * The page that the browser opens.
   */
  url: string;
  /**
   * Must equal the parameter with which the browser returns.
   */
  state: string;
  /**
   * The secret of PKCE, which the browser keeps.
   */
  verifier: string;
}
/**
 * A device's login that awaits confirmation.
 */
export interface DeviceGrant {
  deviceCode: string;
  userCode: string;
  /**
   * The page at which the user confirms the code.
   */
  url: string;
  /**
   * The min time between two polls.
   */
  intervalSeconds: number;
  expiresInSeconds: number;
}
/**
 * The session of a device.
 */
export interface DeviceSession {
  /**
   * Send it as a Bearer token.
   */
  token: string;
  user: string;
  role: Role;
}
/**
 * The role of a group or a service account.
 */
export interface RoleMapping {
  /**
   * `oidc:GROUP`, `ldap:GROUP` or `client:ID`.
   */
  subject: string;
  role: Role;
  /**
   * Empty for all.
   */
  namespaces: string[];
  /**
   * Empty for the first namespace, or `default`.
   */
  home: string;
  /**
   * The virtual hosts with all permissions; empty for those named after the namespaces, or after the home.
   */
  vhosts: string[];
}
/**
 * The result of signing out.
 */
export interface SignedOut {
  session: false;
}
/**
 * The access rule of each port, and the clients that connected without credentials.
 */
export interface Access {
  /**
   * Whether any users exist.
   */
  users: boolean;
  /**
   * For each port and for `messaging`: `users`, `users and open networks`, or a description of the clients that are accepted without credentials.
   */
  openTo: {
    [k: string]: string;
  };
  /**
   * Ports that were opened explicitly. Creating users does not close them.
   */
  keptOpen: Port[];
  /**
   * The network rules of the caller's namespaces.
   *
   * @maxItems 255
   */
  networks: NetworkRule[];
  /**
   * The clients that connected to an open port or from an open network.
   *
   * @maxItems 1000
   */
  clients: AnonymousClient[];
  /**
   * The reasons why `clients` is incomplete; empty if it is complete.
   */
  warnings: string[];
}
/**
 * A network whose clients use a listener without credentials.
 */
export interface NetworkRule {
  port: Protocol;
  network: string;
  role: Role;
  namespace: string;
}
/**
 * The clients with one name that need no credentials, on an open port or by a network rule.
 */
export interface AnonymousClient {
  /**
   * A key of `openTo`.
   */
  port: string;
  /**
   * The protocol, as in the list of connections.
   */
  protocol: string;
  /**
   * For instances their service, prefixed with its namespace and a slash unless the namespace is `default`. For connections the client's name or else its address; for `messaging`, a user name.
   */
  name: string;
  /**
   * Number of instances or connections.
   */
  count: number;
  /**
   * The name by which a request to close ports knows their protocol.
   */
  listener: string;
  /**
   * The networks of the rules that admit them.
   */
  networks: string[];
}
/**
 * The ports that were closed or opened.
 */
export interface ChangedPorts {
  closed?: Protocol[];
  open?: Protocol[];
  revision: number;
}
/**
 * A user, without secrets.
 */
export interface User {
  name: string;
  role: Role;
  namespaces: Namespaces;
  home: Home;
  /**
   * The token labels.
   */
  tokens: string[];
  createdMs: number;
  /**
   * Time of the last change to the role, password, namespaces or home.
   */
  changedMs: number;
}
/**
 * A user that was just created.
 */
export interface CreatedUser {
  name: string;
  role: Role;
  namespaces: Namespaces;
  home: Home;
  /**
   * Whether this is the first user.
   */
  first: boolean;
  /**
   * The ports that require credentials from now on because this user was created.
   */
  closed: Port[];
  /**
   * Present only if the node generated the password.
   */
  password?: string;
  /**
   * Raft offset of the change.
   */
  revision: number;
}
/**
 * A user that was changed.
 */
export interface ChangedUser {
  name: string;
  /**
   * Present only if the node generated the password.
   */
  password?: string;
  /**
   * Raft offset of the change.
   */
  revision: number;
}
/**
 * An access key, without its secret.
 */
export interface AccessKey {
  id: string;
  user: string;
  /**
   * The Unix time at which the secret was set.
   */
  changedMs: number;
}
/**
 * An access key that was just created or changed.
 */
export interface ChangedAccessKey {
  id: string;
  user: string;
  /**
   * Present only if the node generated it. It cannot be read again.
   */
  secret?: string;
  revision: number;
}
/**
 * The progress of a RocketMQ consumer group.
 */
export interface RocketMqGroup {
  name: string;
  members: number;
  /**
   * The unread messages, without retries; -1 if unknown.
   */
  lag: number;
  /**
   * The age of the oldest unread message; -1 if unknown.
   */
  lagMs: number;
  /**
   * The messages that wait for another attempt.
   */
  retries: number;
  deadLetters: number;
  /**
   * The topics that its members subscribe to differently.
   */
  conflicts: string[];
}
/**
 * A consumer group's position in one queue.
 */
export interface RocketMqQueue {
  topic: string;
  queue: number;
  offset: number;
  /**
   * -1 if unknown, as are the lags then.
   */
  end: number;
  lag: number;
  lagMs: number;
}
/**
 * A connected RocketMQ consumer.
 */
export interface RocketMqConsumer {
  clientId: string;
  address: string;
  /**
   * `push`, `pull` or `pop`.
   */
  kind: string;
  broadcast: boolean;
  /**
   * The filter expression of each topic.
   */
  subscriptions: {
    [k: string]: string;
  };
}
/**
 * A RocketMQ consumer group with its queues and members.
 */
export interface RocketMqGroupDetails {
  summary: RocketMqGroup;
  consumeEnabled: boolean;
  queues: RocketMqQueue[];
  consumers: RocketMqConsumer[];
}
/**
 * A topic by its RocketMQ name, with the numbers of messages that consumers cannot see yet.
 */
export interface RocketMqTopic {
  name: string;
  queues: number;
  delayed: number;
  /**
   * The half messages whose producers are still asked for a decision.
   */
  half: number;
  /**
   * The half messages that have had their last check.
   */
  unresolved: number;
}
/**
 * A RocketMQ message.
 */
export interface RocketMqMessage {
  /**
   * The last 16 digits of its offset message id.
   */
  id: string;
  /**
   * The id that the producer chose, which its retries and dead letters keep.
   */
  messageId: string;
  topic: string;
  queue: number;
  offset: number;
  storedMs: number;
  bornHost: string;
  retries: number;
  properties: {
    [k: string]: string;
  };
  /**
   * The first 4 KiB, unless the request has `whole`.
   */
  body: string;
  /**
   * `text` or `base64`.
   */
  encoding: string;
  /**
   * The size of the whole body.
   */
  bytes: number;
  /**
   * `stored`, `delayed`, `half`, `unresolved` or `committed`.
   */
  state: string;
  /**
   * The Unix time of a pending message's delivery or next check.
   */
  dueMs?: number;
  /**
   * How often producers were asked about a half message.
   */
  checks?: number;
}
/**
 * A page of RocketMQ messages.
 */
export interface RocketMqMessages {
  items: RocketMqMessage[];
  /**
   * The `cursor` of the next page; absent on the last.
   */
  next?: string;
}
/**
 * The RocketMQ messages with a key or an id, newest first.
 */
export interface RocketMqMatches {
  items: RocketMqMessage[];
  /**
   * Present if a limit stopped the search: messages up to this Unix time may be missing.
   */
  searchedToMs?: number;
  /**
   * Present if a limit stopped the search of the delayed and half messages.
   */
  pendingIncomplete?: boolean;
}
/**
 * An event in the life of a message.
 */
export interface RocketMqTraceEvent {
  timeMs: number;
  event: string;
  /**
   * The producer group or consumer group; may be empty.
   */
  group: string;
  /**
   * The client's address; may be empty.
   */
  client: string;
  detail: string;
}
/**
 * The history of one RocketMQ message.
 */
export interface RocketMqTrace {
  events: RocketMqTraceEvent[];
  /**
   * For each consumer group of the topic, `unread` or `passed`: whether its committed offset is beyond the message.
   */
  groups: {
    [k: string]: string;
  };
  /**
   * False if a search limit or a permission may hide events.
   */
  complete: boolean;
}
/**
 * The result of resending or deleting dead letters.
 */
export interface RocketMqDrained {
  messages: number;
  /**
   * The dead letters that were there at the start, and still are.
   */
  remaining: number;
}
/**
 * The result of importing RocketMQ's metadata.
 */
export interface RocketMqImport {
  topics: number;
  groups: number;
  /**
   * Each topic or group that was not imported, with the reason.
   */
  rejected: string[];
}
/**
 * A token that was just created. It cannot be read again.
 */
export interface CreatedToken {
  user: string;
  label: string;
  token: string;
  revision: number;
}
/**
 * An MQTT session.
 */
export interface MqttSession {
  clientId: string;
  user: string;
  connected: boolean;
  /**
   * Unix time; absent while it is connected.
   */
  disconnectedMs?: number;
  /**
   * Unix time; absent while it is connected.
   */
  expiresMs?: number;
  subscriptions: number;
  /**
   * The topic filters of the first 20 subscriptions.
   */
  filters: string[];
  /**
   * The queue of its QoS 1 and 2 messages.
   */
  queue?: string;
  ready: number;
  unacked: number;
}
/**
 * A page of MQTT sessions.
 */
export interface MqttSessions {
  items: MqttSession[];
  /**
   * Selects the next page; absent on the last.
   */
  cursor?: string;
}
/**
 * A retained MQTT message.
 */
export interface RetainedMessage {
  topic: string;
  qos: number;
  /**
   * Unix time.
   */
  expiresMs?: number;
  /**
   * The size of the whole payload.
   */
  bytes: number;
  /**
   * In a list, only its first 256 bytes.
   */
  payload: string;
  /**
   * `text` or `base64`.
   */
  encoding: string;
  truncated: boolean;
}
/**
 * A page of retained messages.
 */
export interface RetainedMessages {
  items: RetainedMessage[];
  /**
   * Selects the next page; absent on the last.
   */
  cursor?: string;
}
/**
 * A durable JMS subscription.
 */
export interface DurableSubscription {
  name: string;
  /**
   * Empty if it has none.
   */
  clientId: string;
  topic: string;
  selector?: string;
  shared: boolean;
  noLocal: boolean;
  queue: string;
  consumers: number;
  ready: number;
  unacked: number;
}
/**
 * An unfinished XA branch.
 */
export interface XaBranch {
  name: string;
  /**
   * The format id, and in hex the global id and the branch qualifier.
   */
  xid: string;
  user: string;
  /**
   * `idle`, `prepared`, `committed`, `rolled-back` or `failed`.
   */
  state: string;
  /**
   * Unix time.
   */
  createdMs: number;
}
/**
 * A scheduled message. It has no exchange and routing key if it cannot be read.
 */
export interface ScheduledMessage {
  id: string;
  /**
   * Unix time.
   */
  dueMs: number;
  /**
   * Empty for a JMS queue, and `amq.topic` for a topic.
   */
  exchange?: string;
  /**
   * The name of the JMS destination.
   */
  routingKey?: string;
  messageId?: string;
  /**
   * The size of the whole payload.
   */
  bytes: number;
  /**
   * Its start, of at most 256 bytes.
   */
  payload: string;
  /**
   * `text` or `base64`.
   */
  encoding: string;
  truncated: boolean;
}
/**
 * A page of scheduled messages.
 */
export interface ScheduledMessages {
  items: ScheduledMessage[];
  /**
   * Selects the next page; absent on the last.
   */
  cursor?: string;
}
/**
 * A durable change.
 */
export interface Changed {
  /**
   * Raft offset of the change.
   */
  revision: number;
}
/**
 * A namespace that was created, or `default`.
 */
export interface NamespaceQuotas {
  name: string;
  /**
   * The users whose home it is. Present only for an ADMIN.
   */
  users?: string[];
  /**
   * The limits that are set.
   */
  quotas: {
    [k: string]: number;
  };
  /**
   * The number of resources by kind. Absent in a list.
   */
  usage?: {
    [k: string]: number;
  };
}
/**
 * A namespace of the registry.
 */
export interface Namespace {
  namespace: string;
  services: number;
  instances: number;
}
/**
 * A registered service.
 */
export interface Service {
  namespace: string;
  service: string;
  revision: number;
  instances: number;
  up: number;
  /**
   * Each `GROUP@@name` under which Nacos clients registered it, in their spelling.
   */
  nacosNames: string[];
}
/**
 * The properties of an instance that a Nacos client registered.
 */
export interface NacosInstance {
  /**
   * `GROUP@@name`, in the client's spelling.
   */
  service: string;
  cluster: string;
  /**
   * The effective weight on the scale of Nacos, whose 1 is the registry's 100.
   */
  weight: number;
}
/**
 * A registered instance of a service.
 */
export interface Instance {
  namespace: string;
  service: string;
  instanceId: string;
  status: Status;
  declared: Status;
  /**
   * The status override; empty if there is none.
   */
  override: string;
  host: string;
  ip: string;
  /**
   * 0 if the port is disabled.
   */
  port: number;
  /**
   * 0 if the port is disabled.
   */
  securePort: number;
  zone: string;
  /**
   * The effective weight: the override if there is one, otherwise the registered weight.
   */
  weight: number;
  /**
   * The weight that the instance registered with.
   */
  ownWeight: number;
  nacos?: NacosInstance;
  metadata: Texts;
  leaseIntervalMs: number;
  leaseDurationMs: number;
  registeredMs: number;
  changedMs: number;
  revision: number;
  /**
   * Present only where the lease is known, as are `leaseLeftMs`, `held` and `beats`.
   */
  lastBeatAgeMs?: number;
  leaseLeftMs?: number;
  /**
   * Why the instance's eviction is suspended; empty if it is not.
   */
  held?: string;
  beats?: number;
}
/**
 * The data of a `change` event.
 */
export interface RegistryChange {
  kind: "ADDED" | "MODIFIED" | "DELETED";
  sequence: number;
  atMs: number;
  instance: Instance;
}
/**
 * The state of eviction protection (self-preservation).
 */
export interface Protection {
  enabled: boolean;
  global: ProtectionScope;
  services: ProtectionScope[];
}
/**
 * Eviction protection for one service, or for the whole registry.
 */
export interface ProtectionScope {
  namespace: string;
  name: string;
  /**
   * Whether evictions are suspended.
   */
  tripped: boolean;
  expected: number;
  /**
   * Number of instances whose heartbeats are missing.
   */
  missing: number;
  sinceMs: number;
  explanation: string;
}
/**
 * A client that subscribes to a service over the streaming protocol.
 */
export interface Subscriber {
  who: string;
  namespace: string;
  service: string;
  zones: string[];
  labels: {
    [k: string]: string;
  };
  revision: number;
  presentRevision: number;
  behindMs: number;
}
/**
 * The traffic of one protocol since each node started.
 */
export interface ProtocolTraffic {
  protocol: string;
  connections: number;
  requests: number;
  errors: number;
  /**
   * Per second, over the last 5 to 10 s.
   */
  requestRate: number;
  errorRate: number;
}
/**
 * An open connection of any protocol. Unknown strings are empty.
 */
export interface ClientConnection {
  node: string;
  /**
   * Unique within one run of the node.
   */
  id: number;
  protocol: string;
  address: string;
  localPort: number;
  /**
   * The name that the client reports.
   */
  client: string;
  /**
   * For HTTP and gRPC, the user of the latest request.
   */
  user: string;
  namespace: string;
  vhost: string;
  /**
   * The id of its messaging connection or ZooKeeper session.
   */
  reference: string;
  connectedAtMs: number;
  requests: number;
  errors: number;
  /**
   * Per second, over the last 5 to 10 s.
   */
  requestRate: number;
  errorRate: number;
}
/**
 * A vertex of the service map.
 */
export interface MapVertex {
  id: string;
  /**
   * A CLIENT or an EXTERNAL address matches no registered service.
   */
  kind: "SERVICE" | "CLIENT" | "EXTERNAL" | "ROUTE" | "QUEUE" | "EXCHANGE" | "TOPIC" | "CONSUMER_GROUP";
  name: string;
  /**
   * The virtual host of a queue or an exchange, or the user and host of a client.
   */
  detail: string;
  instances?: number;
  up?: number;
  /**
   * The ready messages of a queue.
   */
  backlog?: number;
}
/**
 * An edge of the service map, in the direction of its requests or messages.
 */
export interface MapEdge {
  from: string;
  to: string;
  kind: "REQUEST" | "WRITE" | "READ" | "TRANSACTION" | "BINDING" | "DEAD_LETTER";
  /**
   * The evidence by which its ends were taken for services.
   */
  matchedBy: ("NAME" | "USER" | "ADDRESS")[];
  /**
   * Requests, messages, records or branches. Absent if they are not counted.
   */
  total?: number;
  /**
   * Per second, over the last 5 to 10 s.
   */
  rate?: number;
  /**
   * Responses of a route with a status of 500 or above, or failed batches of a producer, per second.
   */
  errorRate?: number;
  /**
   * Messages or records that wait for the reader. Absent if unknown.
   */
  lag?: number;
}
/**
 * The service map of a namespace.
 */
export interface ServiceMap {
  namespace: string;
  /**
   * The reasons why the result is incomplete; empty if it is complete.
   */
  warnings: string[];
  /**
   * The number of edges and unconnected services beyond `limit`.
   */
  omitted: number;
  vertices: MapVertex[];
  edges: MapEdge[];
}
/**
 * A version to publish. An omitted field keeps its value; a new gray version starts from the main one.
 */
export interface DocumentDraft {
  /**
   * Stored as UTF-8, up to 1 MiB.
   */
  content?: string;
  /**
   * Such as yaml, properties, json, xml or text. If empty, the name's extension decides.
   */
  type?: string;
  description?: string;
  application?: string;
  /**
   * Comma-separated.
   */
  tags?: string;
  /**
   * For a content that a Nacos client has encrypted. Required to change such a content.
   */
  encryptedDataKey?: string;
  /**
   * Publishes the gray version with this name.
   */
  gray?: string;
  /**
   * With `labels`, the gray version's rule.
   */
  addresses?: string[];
  labels?: {
    [k: string]: string;
  };
}
/**
 * Selects the clients that have one of the addresses, if any are given, and all of the labels.
 */
export interface GrayRule {
  name: string;
  addresses: string[];
  labels: {
    [k: string]: string;
  };
}
/**
 * One version of a document. Lists omit `content`, `md5` and `encryptedDataKey`.
 */
export interface DocumentVersion {
  group: string;
  name: string;
  type: string;
  description: string;
  application: string;
  tags: string;
  bytes: number;
  /**
   * Unique across all documents.
   */
  revision: number;
  timeMs: number;
  user: string;
  /**
   * The author's IP address, or the URL that the version was copied from.
   */
  source: string;
  operation: "CREATE" | "UPDATE" | "REMOVE" | "ROLLBACK" | "PROMOTE";
  /**
   * Whether clients get this version now.
   */
  current: boolean;
  /**
   * The number of gray versions that the document has now.
   */
  grayVersions: number;
  gray?: GrayRule;
  /**
   * For a removal, the content that was removed.
   */
  content?: string;
  md5?: string;
  encryptedDataKey?: string;
}
/**
 * The current versions of a document, the gray ones in matching order.
 */
export interface DocumentDetails {
  main?: DocumentVersion;
  gray: DocumentVersion[];
}
/**
 * A durable change of a document.
 */
export interface ChangedDocument {
  revision: number;
  effect: "CREATED" | "UPDATED" | "REMOVED" | "UNCHANGED" | "SKIPPED";
}
/**
 * A comparison of two contents.
 */
export interface DocumentDiff {
  /**
   * The revision of the old content; 0 if there is none.
   */
  from: number;
  /**
   * The hunks of a unified diff; empty for equal contents.
   */
  lines: string[];
}
/**
 * A syntax error.
 */
export interface SyntaxProblem {
  /**
   * Starts at 1; 0 if unknown.
   */
  line: number;
  message: string;
}
/**
 * The result of checking a draft.
 */
export interface DocumentPreview {
  /**
   * The revision that the draft would replace, for `ifRevision`.
   */
  revision: number;
  /**
   * The syntax that was checked; empty for none.
   */
  syntax: string;
  problem?: SyntaxProblem;
  diff: DocumentDiff;
  gray?: GrayRule;
}
/**
 * A client that listens to a document.
 */
export interface DocumentClient {
  address: string;
  application: string;
  protocol: string;
  node: string;
  labels: {
    [k: string]: string;
  };
  /**
   * The version that it has; 0 for none, or one that is not retained.
   */
  revision: number;
  /**
   * Whether it has the version that it should have.
   */
  current: boolean;
  /**
   * The gray version that it should have; empty for the main version.
   */
  gray: string;
}
/**
 * A page of the clients of a document.
 */
export interface DocumentClients {
  total?: number;
  found?: number;
  page?: number;
  pages?: number;
  items: DocumentClient[];
  /**
   * The number of clients, including those that are not listed.
   */
  listeners: number;
  /**
   * The nodes whose clients are missing.
   */
  unreachableNodes: string[];
}
/**
 * A namespace that has documents or a title.
 */
export interface DocumentNamespace {
  namespace: string;
  title: string;
  description: string;
  documents: number;
}
/**
 * The documents of an import as `GROUP/name`, by their outcome.
 */
export interface ImportedDocuments {
  created: string[];
  updated: string[];
  unchanged: string[];
  skipped: string[];
}
/**
 * A scheduled call to a service.
 */
export interface Job {
  name: string;
  schedule: string;
  zone: string;
  target: string;
  payload: string;
  /**
   * Time of the next run in ISO 8601; null if there is none.
   */
  next: string | null;
  /**
   * Time of the last run; null before the first.
   */
  last: string | null;
  lastTransaction: string;
  /**
   * Whether it waits for an operator, because it may have run after a restored backup.
   */
  parked: boolean;
}
/**
 * The result of resolving parked transactions or jobs.
 */
export interface Resolution {
  resolved: string[];
  unresolved: Unresolved[];
}
/**
 * A transaction or job whose resolution was rejected, or has an unknown result.
 */
export interface Unresolved {
  name: string;
  reason: string;
}
/**
 * A difference between the transaction log and the state that a service reported.
 */
export interface Discrepancy {
  service: string;
  gid: string;
  branch: string;
  /**
   * A description of the difference.
   */
  what: string;
}
/**
 * A global transaction, as listed.
 */
export interface TransactionRow {
  gid: string;
  mode: "saga" | "tcc" | "xa" | "at" | "message" | "workflow";
  status: "prepared" | "submitted" | "aborting" | "succeeded" | "failed";
  branches: number;
  createdMs: number;
  changedMs: number;
  /**
   * Whether the transaction is stalled because a branch call had no result.
   */
  heldUp: boolean;
  /**
   * Whether an operator must act, because retries have stopped or it is in doubt.
   */
  parked: boolean;
  /**
   * Whether a restore has parked it, because it was undecided in the backup.
   */
  inDoubt: boolean;
  /**
   * Whether an operator ended it without calls to its remaining branches.
   */
  stopped: boolean;
  /**
   * Whether an operator skipped one of its calls.
   */
  skipped: boolean;
  /**
   * The error of a branch call, or the reason for the rollback; empty if there is neither.
   */
  problem: string;
}
/**
 * One page of transactions.
 */
export interface Transactions {
  items: TransactionRow[];
  /**
   * The value of `after` for the next page. Present if there may be more.
   */
  next?: string;
}
/**
 * A call to a branch of a transaction.
 */
export interface BranchCall {
  branch: string;
  op: "action" | "compensate" | "confirm" | "cancel" | "commit" | "rollback" | "check";
  /**
   * Empty if there is nothing to call.
   */
  target: string;
  state: "waiting" | "called" | "paused" | "succeeded" | "failed" | "skipped" | "parked";
  tries: number;
  firstMs?: number;
  nextMs?: number;
  endedMs?: number;
  problem: string;
}
/**
 * An action of an operator on a transaction.
 */
export interface OperatorAction {
  atMs: number;
  user: string;
  what: string;
  reason: string;
}
/**
 * The details of calls. Earlier attempts, and the payloads of ended transactions, come from a bounded buffer in memory.
 */
export interface CallHistory {
  /**
   * Absent without the OPERATOR role, or for a half message without the ADMIN role; empty if no longer retained.
   */
  payloads?: BranchPayload[];
  /**
   * The last 200, oldest first.
   */
  attempts: CallAttempt[];
}
/**
 * The payload of a branch's calls.
 */
export interface BranchPayload {
  branch: string;
  payload: string;
  encoding: "text" | "base64";
}
/**
 * A call that failed or had no result.
 */
export interface CallAttempt {
  branch: string;
  op: string;
  attempt: number;
  /**
   * The time at which it ended.
   */
  atMs: number;
  problem: string;
}
/**
 * The resource that a request changed.
 */
export interface Named {
  name: string;
}
/**
 * A topic, with the size of one replica of each partition.
 */
export interface Topic {
  name: string;
  partitions: number;
  records: number;
  bytes: number;
  /**
   * 1, 3 or 5. A cluster with fewer nodes keeps fewer replicas.
   */
  replicationFactor: number;
  /**
   * The fewest replicas that a partition has.
   */
  replicas: number;
  /**
   * The partitions that count with their last known size, or not at all.
   */
  unavailablePartitions: number;
  /**
   * Number of consumer groups with an offset in the topic; -1 while unknown.
   */
  groups: number;
  /**
   * The highest lag of these groups, in records; -1 while unknown.
   */
  lag: number;
  /**
   * Their highest lag in time; -1 while unknown.
   */
  lagMs: number;
}
/**
 * The partitions and settings of a topic.
 */
export interface TopicDetails {
  name: string;
  id: string;
  replicationFactor: number;
  partitions: Partition[];
  /**
   * The settings that were set explicitly.
   */
  changed: {
    [k: string]: string;
  };
  /**
   * All effective settings.
   */
  settings: {
    [k: string]: string;
  };
}
/**
 * A partition of a topic. Its offsets and size are null if it is unavailable.
 */
export interface Partition {
  partition: number;
  raftGroup: number;
  /**
   * A node id, or -1.
   */
  leader: number;
  replicas: number[];
  inSyncReplicas: number[];
  start: number | null;
  end: number | null;
  bytes: number | null;
}
/**
 * A request for a page of records. For the next page, repeat it with `cursor` instead of `from`.
 */
export interface TopicScan {
  /**
   * `earliest`, `latest`, an offset or a time. Default: `earliest`, or `latest` with `backward`.
   */
  from?: string;
  /**
   * The `cursor` or `endCursor` of an earlier response, from any node.
   */
  cursor?: string;
  /**
   * Extends the cursor to the records and partitions that were added since. With `backward`, use it only on an `endCursor`.
   */
  follow?: boolean;
  /**
   * Returns the records before the position, newest first.
   */
  backward?: boolean;
  /**
   * Default: all.
   */
  partition?: number;
  /**
   * The exact key.
   */
  key?: string;
  keyEncoding?: "text" | "base64";
  /**
   * Text in the key, the value or a header. ASCII case is ignored.
   */
  contains?: string;
  /**
   * Includes the records of open and aborted transactions.
   */
  uncommitted?: boolean;
  /**
   * Max number of records, up to 1000. Default 50.
   */
  count?: number;
  /**
   * Max bytes of each key and value, up to 4 MiB. Default 16 KiB.
   */
  bodyBytes?: number;
}
/**
 * A page of records. The work per request is limited, so it may be short or empty although offsets remain.
 */
export interface ScannedRecords {
  items: ScannedRecord[];
  /**
   * Continues after this page.
   */
  cursor: string;
  /**
   * The current end of the topic, from which to follow.
   */
  endCursor: string;
  /**
   * Offsets that are still to be scanned; 0 at the end.
   */
  remaining: number;
  /**
   * Offsets that were deleted before the scan reached them.
   */
  deleted: number;
}
/**
 * A record with its position.
 */
export interface ScannedRecord {
  partition: number;
  offset: number;
  timeMs: number;
  key: string | null;
  keyEncoding: "text" | "base64";
  /**
   * Null for a tombstone.
   */
  payload: string | null;
  encoding: "text" | "base64";
  headers: RecordHeader[];
  /**
   * Size of the whole value.
   */
  bytes: number;
  /**
   * Whether a part of the key, the value or the headers is missing.
   */
  truncated: boolean;
}
/**
 * A header of a record. Names may repeat.
 */
export interface RecordHeader {
  name: string;
  value: string | null;
  encoding: "text" | "base64";
}
/**
 * Up to 1000 records, in a request of up to 8 MiB.
 */
export interface NewRecords {
  records: NewRecord[];
}
/**
 * A record to produce.
 */
export interface NewRecord {
  /**
   * Default: by the murmur2 hash of the key, as in Kafka's Java producer.
   */
  partition?: number;
  /**
   * Default: now.
   */
  timeMs?: number;
  key?: string | null;
  keyEncoding?: "text" | "base64";
  /**
   * Null for a tombstone.
   */
  payload: string | null;
  encoding?: "text" | "base64";
  headers?: RecordHeader[];
}
/**
 * The outcomes, in the order of the request. After a failure, the later records of that partition are rejected.
 */
export interface ProducedRecords {
  items: ProducedRecord[];
}
/**
 * The outcome of producing a record.
 */
export interface ProducedRecord {
  partition: number;
  /**
   * With `unknown`, the record may have been stored.
   */
  outcome: "stored" | "rejected" | "unknown";
  offset?: number;
  error?: string;
}
/**
 * The description of a topic setting.
 */
export interface TopicSetting {
  name: string;
  defaultValue: string;
  choices: string[];
  description: string;
}
/**
 * A Kafka ACL.
 */
export interface KafkaAcl {
  /**
   * `topic`, `group` or `transactional_id`.
   */
  resource: string;
  /**
   * `literal` or `prefixed`.
   */
  pattern: string;
  /**
   * A name, a prefix, or `*`.
   */
  name: string;
  /**
   * `User:NAME` or `User:*`.
   */
  principal: string;
  /**
   * An address or `*`.
   */
  host: string;
  /**
   * Such as `all`, `read`, `write` or `alter_configs`.
   */
  operation: string;
  /**
   * `allow` or `deny`.
   */
  permission: string;
}
/**
 * The resources that a Kafka ACL applies to.
 */
export interface AclPattern {
  /**
   * `topic`, `group` or `transactional_id`.
   */
  resource: string;
  /**
   * `literal` or `prefixed`.
   */
  pattern: string;
  /**
   * A name, a prefix, or `*`.
   */
  name: string;
}
/**
 * Up to 100 ACLs to add, and 100 to remove.
 */
export interface KafkaAclChange {
  add?: KafkaAcl[];
  remove?: KafkaAcl[];
}
/**
 * The quotas of a user, a client id or a pair, per node.
 */
export interface ClientQuota {
  /**
   * Empty for the default of all users.
   */
  user?: string;
  /**
   * Empty for the default of all client ids.
   */
  client?: string;
  producerByteRate?: number;
  consumerByteRate?: number;
  requestPercentage?: number;
}
/**
 * Records of a partition.
 */
export interface TopicRecords {
  items: TopicRecord[];
  /**
   * The first offset that was not scanned.
   */
  next: number;
}
/**
 * A record of a topic.
 */
export interface TopicRecord {
  offset: number;
  timeMs: number;
  /**
   * Text, or hex with the prefix 0x if it is not UTF-8.
   */
  key: string | null;
  /**
   * Size of the whole value.
   */
  bytes: number;
  /**
   * Null for a tombstone.
   */
  payload: string | null;
  encoding: "text" | "base64";
  truncated: boolean;
  headers: {
    [k: string]: string | null;
  };
}
/**
 * A consumer group, as listed.
 */
export interface ConsumerGroup {
  name: string;
  state: string;
  protocol: string;
  /**
   * Number of members; -1 while unknown.
   */
  members: number;
  /**
   * The topics with a committed offset.
   */
  topics: string[];
  /**
   * Number of unread records; -1 while unknown.
   */
  lag: number;
  /**
   * Age of the oldest unread record; -1 while unknown.
   */
  lagMs: number;
}
/**
 * The members and committed offsets of a consumer group.
 */
export interface ConsumerGroupDetails {
  name: string;
  members: ConsumerGroupMember[];
  positions: CommittedOffset[];
}
/**
 * A member of a consumer group.
 */
export interface ConsumerGroupMember {
  id: string;
  client: string;
  host: string;
}
/**
 * The position of a consumer group in one partition of a topic in which it has a committed offset or an assignment.
 */
export interface CommittedOffset {
  topic: string;
  partition: number;
  /**
   * The committed offset; without one, the start of the partition.
   */
  offset: number;
  end: number;
  /**
   * Number of unread records.
   */
  lag: number;
  /**
   * Age of the first unread record; -1 while unknown.
   */
  lagMs: number;
  committed: boolean;
  /**
   * The ids of the members that hold the partition.
   */
  members: string[];
}
/**
 * A reset of the offsets of a consumer group.
 */
export interface OffsetReset {
  dryRun: boolean;
  partitions: OffsetChange[];
}
/**
 * The old and the new offset in one partition.
 */
export interface OffsetChange {
  partition: number;
  from: number;
  to: number;
}
/**
 * The result of a change.
 */
export interface ChangedTopology {
  /**
   * False if the requested state already existed.
   */
  changed: boolean;
}
/**
 * A virtual host.
 */
export interface VhostSummary {
  name: string;
  description: string;
  defaultQueueType: "classic" | "quorum" | "stream";
  queues: number;
  exchanges: number;
}
/**
 * An exchange.
 */
export interface ExchangeSummary {
  vhost: string;
  name: string;
  type: string;
  durable: boolean;
  autoDelete: boolean;
  internal: boolean;
  alternate: string;
  policy: string;
  arguments: {
    [k: string]: unknown;
  };
}
/**
 * A binding of a queue or an exchange to an exchange.
 */
export interface BindingSummary {
  vhost: string;
  source: string;
  destination: string;
  toExchange: boolean;
  routingKey: string;
  arguments: {
    [k: string]: unknown;
  };
}
/**
 * A policy.
 */
export interface PolicySummary {
  vhost: string;
  name: string;
  pattern: string;
  applyTo: string;
  priority: number;
  definition: {
    [k: string]: unknown;
  };
  /**
   * An operator policy caps the values that other policies and arguments set.
   */
  operator: boolean;
}
/**
 * The permissions of a user in a virtual host.
 */
export interface PermissionSummary {
  user: string;
  vhost: string;
  configure: string;
  write: string;
  read: string;
}
/**
 * A limit of a virtual host.
 */
export interface VhostLimit {
  vhost: string;
  limit: string;
  /**
   * The maximum. A negative value was set through RabbitMQ's API, and means unlimited.
   */
  most: number;
}
/**
 * A limit of a user.
 */
export interface UserLimit {
  user: string;
  limit: string;
  /**
   * The maximum. A negative value was set through RabbitMQ's API, and means unlimited.
   */
  most: number;
}
/**
 * A queue, with its stats.
 */
export interface Queue {
  vhost: string;
  name: string;
  type: "classic" | "quorum" | "stream";
  durable: boolean;
  autoDelete: boolean;
  exclusive: boolean;
  /**
   * `down`: the queue's raft group is out of service. The queue accepts no requests, and its statistics are the last known ones.
   */
  state: "running" | "down";
  /**
   * The node that leads the queue; null while there is none. Present only in a cluster, as are `members` and `online`.
   */
  leader?: string | null;
  /**
   * The nodes that have a replica.
   */
  members?: string[];
  /**
   * The members that are reachable.
   */
  online?: string[];
  /**
   * Number of messages that are ready for delivery.
   */
  ready: number;
  /**
   * Number of messages that are delivered but not yet settled.
   */
  unacked: number;
  /**
   * Total size of the message bodies.
   */
  bytes: number;
  consumers: number;
  /**
   * Streams only: the offset of the next message.
   */
  endOffset?: number;
  /**
   * Counted since this process became the queue's leader, as are `delivered`, `acked` and `redelivered`.
   */
  published: number;
  delivered: number;
  acked: number;
  redelivered: number;
  /**
   * Number of messages with a publisher sequence number that the queue had already stored and therefore discarded.
   */
  duplicates: number;
  /**
   * Messages per second between two requests that are at least one second apart; 0 in the first response. The same applies to `deliverRate` and `ackRate`.
   */
  publishRate: number;
  deliverRate: number;
  ackRate: number;
  policy: string;
  operatorPolicy: string;
  /**
   * The arguments as declared.
   */
  arguments: {
    [k: string]: unknown;
  };
  settings?: QueueSettings;
  /**
   * Present if dead letters reach no queue: the exchange is missing, it has no binding, their routing key matches no binding, or the routing key for the default exchange names no queue.
   */
  deadLetterProblem?: "NO_EXCHANGE" | "NO_BINDING" | "NO_ROUTE" | "NO_QUEUE";
  /**
   * Up to 20 queues whose dead letters may be routed directly to this one. Not in lists.
   */
  deadLetterSources?: string[];
}
/**
 * The effective settings of a queue. Those that are not set are omitted.
 */
export interface QueueSettings {
  messageTtlMs?: number;
  expiresMs?: number;
  maxLength?: number;
  maxBytes?: number;
  overflow?: string;
  deadLetterExchange?: string;
  deadLetterRoutingKey?: string;
  maxPriority?: number;
  singleActiveConsumer?: boolean;
  deliveryLimit?: number;
  maxAgeMs?: number;
  consumerTimeoutMs?: number;
}
/**
 * The messages that a request removed.
 */
export interface Count {
  /**
   * Number of messages removed.
   */
  messages: number;
}
/**
 * The result of publishing a message.
 */
export interface Published {
  /**
   * Number of queues that the message was routed to.
   */
  queues: number;
}
/**
 * The number of messages of a batch with each outcome.
 */
export interface PublishedBatch {
  published: number;
  /**
   * Messages that were routed to no queue.
   */
  unrouted: number;
  /**
   * Messages that a full queue rejected.
   */
  refused: number;
  /**
   * Messages that may have been stored. Sending them again can create duplicates.
   */
  unknown: number;
}
/**
 * The result of importing messages.
 */
export interface ImportedMessages {
  /**
   * Number of leading messages that the queue has stored, now or earlier.
   */
  accepted: number;
  /**
   * Those among them that it had stored earlier.
   */
  duplicates: number;
  /**
   * Why no message was accepted; otherwise empty.
   */
  stopped: string;
}
/**
 * The sums over all queues of a virtual host, whatever the filter.
 */
export interface QueueTotals {
  ready: number;
  unacked: number;
  consumers: number;
  publishRate: number;
  deliverRate: number;
}
/**
 * The result of moving messages.
 */
export interface Moved {
  moved: number;
  /**
   * With `toOrigin`, the messages that stay: they are not dead letters, or their origin is missing, full or forbidden.
   */
  skipped: number;
  /**
   * Number of ready messages in the source queue at the start.
   */
  ready: number;
  /**
   * Why the move stopped early; empty if it did not.
   */
  stopped: string;
}
/**
 * Messages of a queue.
 */
export interface Messages {
  items: QueuedMessage[];
  /**
   * Peek only: the number of messages that were scanned to find these.
   */
  looked?: number;
}
/**
 * The AMQP properties that are set on a message.
 */
export interface MessageProperties {
  contentType?: string;
  contentEncoding?: string;
  headers?: {
    [k: string]: unknown;
  };
  deliveryMode?: number;
  priority?: number;
  correlationId?: string;
  replyTo?: string;
  expiration?: string;
  messageId?: string;
  timestamp?: number;
  type?: string;
  userId?: string;
  appId?: string;
  clusterId?: string;
}
/**
 * A client connection.
 */
export interface Connection {
  id: string;
  /**
   * The node that the client is connected to; empty for the responding node.
   */
  node: string;
  /**
   * The name in RabbitMQ's format, such as 127.0.0.1:40000 -> 127.0.0.1:5672
   */
  name: string;
  /**
   * The name that the client reports.
   */
  client: string;
  user: string;
  vhost: string;
  protocol: string;
  tls: boolean;
  state: "running" | "blocked" | "closing";
  connectedAtMs: number;
  channels: number;
  bytesIn: number;
  bytesOut: number;
  /**
   * Calculated in the same way as the rates of a queue.
   */
  bytesInRate: number;
  bytesOutRate: number;
}
/**
 * A channel of a connection.
 */
export interface Channel {
  connection: string;
  number: number;
  name: string;
  user: string;
  vhost: string;
  state: string;
  confirm: boolean;
  transactional: boolean;
  prefetch: number;
  globalPrefetch: number;
  unacked: number;
  unconfirmed: number;
  published: number;
  delivered: number;
  acked: number;
  consumers: number;
}
/**
 * A consumer of a queue.
 */
export interface Consumer {
  tag: string;
  queue: string;
  vhost: string;
  connection: string;
  connectionName: string;
  client: string;
  user: string;
  channel: number;
  channelUnacked: number;
  autoAck: boolean;
  exclusive: boolean;
  prefetch: number;
  active: boolean;
  /**
   * Streams only: the next offset to deliver.
   */
  nextOffset?: number;
  /**
   * Streams only: the number of undelivered messages.
   */
  lag?: number;
  arguments: {
    [k: string]: unknown;
  };
}
/**
 * The result of importing a definitions file.
 */
export interface ImportedDefinitions {
  /**
   * Number of items in the file.
   */
  items: number;
  /**
   * Items that were skipped because Mainstay has no equivalent.
   */
  leftOut: string[];
  /**
   * Items that were rejected. All others were imported.
   */
  refused: string[];
  /**
   * The ports that require credentials from now on. Present only if the file created the first users.
   */
  closed?: string[];
}
/**
 * A gateway route, with the stats of this node or of all nodes, each since its start.
 */
export interface RouteSummary {
  id: string;
  namespace: string;
  uri: string;
  order: number;
  predicates: string[];
  filters: string[];
  requests: number;
  /**
   * Number of requests in flight.
   */
  running: number;
  clientErrors: number;
  serverErrors: number;
  retries: number;
  medianMs: number;
  p99Ms: number;
  /**
   * A latency histogram with buckets up to 0.25 ms, 0.5 ms, 1 ms and so on.
   */
  times: number[];
  /**
   * Requests by the first digit of their status; at index 0, those whose client disconnected.
   */
  statuses: number[];
  /**
   * The worst state of its circuit breaker on the counted nodes.
   */
  breaker: "NONE" | "CLOSED" | "HALF_OPEN" | "OPEN";
  /**
   * Whether the discovery locator made the route. It cannot be edited.
   */
  discovered: boolean;
}
/**
 * The stats of all gateway routes together.
 */
export interface RouteTotals {
  requests: number;
  running: number;
  clientErrors: number;
  serverErrors: number;
  times: number[];
}
/**
 * A predicate or filter, in the form that a request accepts.
 */
export interface RouteClause {
  name: string;
  /**
   * The arguments in order. Positional ones are named `_genkey_0`, `_genkey_1` and so on.
   */
  args: {
    [k: string]: string;
  };
  /**
   * Present if values are replaced with `***`, for a user who may not change routes. A request with this field is rejected.
   */
  redacted?: boolean;
}
/**
 * A route, the default filters, the settings or the declaration order, as lines for display.
 */
export interface RouteDiff {
  name: string;
  before: string[];
  after: string[];
}
/**
 * The validation errors and the effect of a change to a route.
 */
export interface RoutePreview {
  problems: string[];
  diff: RouteDiff;
}
/**
 * A version of the gateway routes.
 */
export interface RouteVersion {
  revision: number;
  atMs: number;
  /**
   * The user who made the change.
   */
  by: string;
  /**
   * A description of the change.
   */
  what: string;
  routes: number;
}
/**
 * A change of the gateway routes.
 */
export interface ChangedRoutes {
  revision: number;
  routes: number;
  added: string[];
  changed: string[];
  removed: string[];
  /**
   * Settings that have no effect in Mainstay.
   */
  notes: string[];
}
/**
 * The result of validating a route file with `dryRun`.
 */
export interface CheckedRoutes {
  routes: number;
  problems: string[];
  /**
   * Settings that have no effect in Mainstay.
   */
  notes: string[];
  profiles: string[];
}
/**
 * The way in which the gateway would handle a request.
 */
export interface RouteExplanation {
  /**
   * Empty if no route matches.
   */
  route: string;
  /**
   * The status if the gateway responds itself; 0 if it forwards the request.
   */
  answer: number;
  target: string;
  longestMs: number;
  /**
   * The components of `longestMs`.
   */
  longest: string[];
  predicates: string[];
  variables: {
    [k: string]: string;
  };
  filters: FilterStep[];
  /**
   * The routes that nearly match.
   */
  passedOver: NearMatch[];
}
/**
 * The effect of one filter.
 */
export interface FilterStep {
  filter: string;
  /**
   * The changes to the request.
   */
  changes: string[];
  /**
   * The changes to the response.
   */
  onAnswer: string[];
}
/**
 * A route that nearly matches a request.
 */
export interface NearMatch {
  route: string;
  /**
   * The first predicate that does not match.
   */
  missing: string;
  predicates: PredicateResult[];
}
/**
 * Whether one predicate matches a request.
 */
export interface PredicateResult {
  predicate: string;
  holds: boolean;
}
/**
 * The timeouts, retries, bulkhead, circuit breaker and fallback for calls to a service. The fields of a filter that the route lacks are omitted.
 */
export interface CallPolicy {
  route: string;
  totalMs: number;
  connectMs: number;
  /**
   * The response timeout.
   */
  answerMs: number;
  retryPercent: number;
  retries?: number;
  /**
   * The statuses and status series that are retried, separated by commas.
   */
  statuses?: string;
  methods?: string;
  /**
   * The first backoff.
   */
  pauseMs?: number;
  /**
   * The longest backoff.
   */
  mostPauseMs?: number;
  factor?: number;
  /**
   * Maximum number of concurrent calls.
   */
  mostRunning?: number;
  mostWaiting?: number;
  waitMs?: number;
  /**
   * The statuses that count as failures, separated by commas.
   */
  failures?: string;
  window?: number;
  /**
   * Minimum number of calls before the circuit breaker can open.
   */
  least?: number;
  failurePercent?: number;
  openMs?: number;
  fallbackStatus?: number;
  fallbackType?: string;
  /**
   * In base64.
   */
  fallbackBody?: string;
}
/**
 * The path and stat of a znode.
 */
export interface ZnodeStat {
  path: string;
  version: number;
  createdMs: number;
  changedMs: number;
  czxid: number;
  mzxid: number;
  /**
   * The session that owns an ephemeral znode.
   */
  session?: string;
  container?: boolean;
  ttlMs?: number;
}
/**
 * An entry of a znode's ACL.
 */
export interface AclEntry {
  permissions: number;
  scheme: string;
  id: string;
}
/**
 * The result of changing znodes.
 */
export interface ChangedZnodes {
  path: string;
  changes: number;
}
/**
 * One page of a subtree.
 */
export interface ExportedZnodes {
  items: ExportedZnode[];
  maxRequestBytes: number;
}
/**
 * The result of importing znodes.
 */
export interface ImportedZnodes {
  imported: number;
  zxid: number;
}
/**
 * The session of a ZooKeeper client or lock holder.
 */
export interface ClientSession {
  id: string;
  timeoutMs: number;
  /**
   * Number of connections since the session began.
   */
  connections: number;
  /**
   * The client's address; empty if it is not connected to this node.
   */
  client: string;
}
/**
 * A session that was just opened.
 */
export interface OpenedSession {
  /**
   * The secret that identifies the session in later requests.
   */
  session: string;
  timeoutMs: number;
}
/**
 * The holders and waiters of a lock.
 */
export interface Lock {
  name: string;
  /**
   * Total number of permits.
   */
  of: number;
  held: LockHolder[];
  waiting: LockHolder[];
  /**
   * The token of the last change, for `changedAfter`.
   */
  changed: number;
}
/**
 * A client that holds a lock or waits for it.
 */
export interface LockHolder {
  holder: string;
  session: string;
  permits: number;
  token: number;
  data: string;
}
/**
 * A lock that was granted.
 */
export interface Granted {
  /**
   * The fencing token.
   */
  token: number;
}
/**
 * The result of releasing a lock.
 */
export interface Released {
  released: boolean;
}
/**
 * A group that clients join with their sessions.
 */
export interface MembershipGroup {
  name: string;
  /**
   * The token of the last change, for `changedAfter`.
   */
  changed: number;
  members: GroupMember[];
}
/**
 * A member of a group.
 */
export interface GroupMember {
  member: string;
  session: string;
  token: number;
  data: string;
}
/**
 * A counter.
 */
export interface Counter {
  name: string;
  value: number;
}
/**
 * Generated ids.
 */
export interface Ids {
  ids: string[];
}
/**
 * A reserved time range, from which the caller generates ids.
 */
export interface IdSpan {
  worker: number;
  fromMs: number;
  untilMs: number;
}
/**
 * A Bloom filter.
 */
export interface BloomFilter {
  name: string;
  /**
   * Number of additions.
   */
  added: number;
}
/**
 * The result of testing a key against a Bloom filter.
 */
export interface FilterMatch {
  mayHave: boolean;
}
/**
 * The result of removing a Bloom filter or a cached key.
 */
export interface Removed {
  removed: boolean;
}
/**
 * A shared cache.
 */
export interface Cache {
  name: string;
  keys: number;
}
/**
 * The memory of all keys on the fullest node, and the databases of one namespace.
 */
export interface RedisStatus {
  usedBytes: number;
  maxBytes: number;
  automaticLimit: boolean;
  databases: RedisDatabase[];
}
/**
 * A Redis database.
 */
export interface RedisDatabase {
  number: number;
  keys: number;
  /**
   * The number of keys with a TTL.
   */
  expires: number;
  bytes: number;
  eviction:
    | "noeviction"
    | "allkeys-lru"
    | "allkeys-lfu"
    | "volatile-lru"
    | "volatile-lfu"
    | "allkeys-lrm"
    | "allkeys-random"
    | "volatile-lrm"
    | "volatile-random"
    | "volatile-ttl";
}
/**
 * The placement of a namespace's Redis keys.
 */
export interface RedisShards {
  /**
   * The requested number of shards.
   */
  count: number;
  /**
   * Whether no slots are moving or due to move.
   */
  settled: boolean;
  /**
   * The reason why slots do not move.
   */
  problem?: string;
  shards: RedisShard[];
}
/**
 * A raft group with some hash slots of a namespace.
 */
export interface RedisShard {
  group: string;
  /**
   * Ranges, separated by spaces.
   */
  slots: string;
  slotCount: number;
  /**
   * A raft id. Absent if no leader is known.
   */
  leader?: number;
  voters: number[];
}
/**
 * A Redis key.
 */
export interface RedisKey {
  /**
   * Truncated after 4 KiB.
   */
  name: string;
  type: "string" | "hash" | "list" | "set" | "zset" | "stream";
  /**
   * Absent if the key does not expire.
   */
  ttlMs?: number;
  /**
   * The end of the TTL, by the clock of the cluster.
   */
  expiresAtMs?: number;
  bytes: number;
}
/**
 * A key of etcd or Consul.
 */
export interface KvKey {
  key: string;
  value: string;
  /**
   * `utf8` or `base64`.
   */
  encoding: string;
  truncated: boolean;
  /**
   * The size of the whole value.
   */
  bytes: number;
  createRevision: number;
  modRevision: number;
  version: number;
  /**
   * The id of its lease or session.
   */
  lease?: string;
  /**
   * Consul's flags, unless they are 0.
   */
  flags?: number;
}
/**
 * One page of keys.
 */
export interface KvKeys {
  items: KvKey[];
  /**
   * The number of keys with the prefix.
   */
  total: number;
  /**
   * The store's revision.
   */
  revision: number;
  /**
   * Absent on the last page.
   */
  cursor?: string;
}
/**
 * The new value of a key.
 */
export interface KvValue {
  value: string;
  /**
   * `utf8` or `base64`.
   *
   * @default "utf8"
   */
  encoding?: string;
  /**
   * Consul's flags; only with `If-None-Match: *`.
   *
   * @default 0
   */
  flags?: number;
}
/**
 * A lease of etcd or a session of Consul.
 */
export interface KvLease {
  id: string;
  /**
   * The granted TTL; 0 for none.
   */
  ttlMs: number;
  keys: number;
  /**
   * Up to 200 bytes of it.
   */
  firstKey?: string;
}
/**
 * One page of leases.
 */
export interface KvLeases {
  items: KvLease[];
  total: number;
  /**
   * Absent on the last page.
   */
  cursor?: string;
}
/**
 * Up to 1,000 keys and leases, in at most 4 MiB.
 */
export interface KvImportBatch {
  /**
   * The source's revision. Later ones are higher.
   */
  revision: number;
  keys: KvImportedKey[];
  leases: KvImportedLease[];
}
/**
 * A key of the source.
 */
export interface KvImportedKey {
  /**
   * In base64.
   */
  key: string;
  /**
   * In base64.
   */
  value?: string;
  createRevision: number;
  modRevision: number;
  version: number;
  /**
   * A lease of this or an earlier batch.
   */
  lease?: number;
  flags?: number;
  lockIndex?: number;
}
/**
 * A lease of etcd.
 */
export interface KvImportedLease {
  id: number;
  ttlMs: number;
}
/**
 * The result of one batch.
 */
export interface KvImport {
  revision: number;
  imported: number;
  /**
   * Keys that were skipped because their lease does not exist.
   */
  expired: number;
}
/**
 * One step of a scan.
 */
export interface RedisKeys {
  items: RedisKey[];
  /**
   * Absent on the last page.
   */
  cursor?: string;
}
/**
 * One change of a key, of at most 1 MiB. In labels and values, `\xNN` stands for one byte. A field that the change does not use is rejected.
 */
export interface RedisEdit {
  /**
   * `add`, `replace` and `remove` change one element and keep the TTL. `add` appends to a list or a stream. A string has no `add` or `remove`, and a stream no `replace`.
   */
  operation: "create" | "add" | "replace" | "remove" | "expire";
  type: "string" | "hash" | "list" | "set" | "zset" | "stream";
  /**
   * The new field of a hash or a stream entry, or the new score.
   */
  label?: string;
  /**
   * The new value or member.
   */
  value?: string;
  /**
   * For `replace` and `remove`: the field, index, score or entry id as it was read.
   */
  oldLabel?: string;
  /**
   * For `replace` and `remove`, except in a stream: the whole value as it was read.
   */
  oldValue?: string;
  /**
   * For `create` and `expire`. Without it, the key does not expire.
   */
  ttlMs?: number;
  /**
   * For `expire`: the key's `expiresAtMs` as it was read, if it had one.
   */
  oldExpiresAtMs?: number;
}
/**
 * The reply to a command.
 */
export interface RedisReply {
  /**
   * In the layout of redis-cli.
   */
  text: string;
  error: boolean;
  /**
   * A reply is truncated after about 64 KiB.
   */
  truncated: boolean;
}
/**
 * A string, or an element of a collection.
 */
export interface RedisElement {
  /**
   * The field, index, score or entry id. Empty for a string and a set.
   */
  label: string;
  value: string;
  /**
   * A string is truncated after 64 KiB, and an element after 4 KiB.
   */
  truncated: boolean;
}
/**
 * One page of a value.
 */
export interface RedisValue {
  key: RedisKey;
  /**
   * The bytes of a string, or the number of elements.
   */
  length: number;
  items: RedisElement[];
  /**
   * Absent on the last page.
   */
  cursor?: string;
}
/**
 * The results of an import batch.
 */
export interface RedisImport {
  /**
   * For each command its integer reply, the size of its array, or 0.
   */
  results: number[];
  /**
   * The time of the keyspace.
   */
  timeMs: number;
  /**
   * The keys that the database has evicted since its nodes started.
   */
  evictedKeys: number;
}
/**
 * A key of a shared cache.
 */
export interface CacheKey {
  key: string;
  /**
   * A removed key is listed as EXPIRED for a while.
   */
  state: "CACHED" | "LOADING" | "EXPIRED";
  expiresAtMs: number;
}
/**
 * A cached value.
 */
export interface CachedValue {
  /**
   * Null if the absence of a value is cached.
   */
  value: string | null;
}
/**
 * A cache miss. The caller must load the value, and store it with this token.
 */
export interface LoadToken {
  load: string;
}
/**
 * The result of storing a value in a cache.
 */
export interface Stored {
  /**
   * False if the key was invalidated during the load.
   */
  kept: boolean;
}
/**
 * The supported ZooKeeper AdminServer commands.
 */
export interface ServerCommands {
  commands: string[];
}
