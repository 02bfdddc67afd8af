/** The node, its cluster, and the console session. */
import { call } from "./call";

/** A health problem that the node reports. */
export interface Problem {
  code: string;
  problem: string;
  advice: string;
}

export interface Overview {
  node: string;
  version: string;
  commit: string;
  uptimeMs: number;
  addresses: Record<string, string>;
  health: { state: "HEALTHY" | "DEGRADED" | "NOT_SERVING"; problems: Problem[]; notes?: string[] };
  memory: { neededBytes: number; heapUsedBytes: number; heapMaxBytes: number };
  journal: {
    end: number;
    synced: number;
    segments: number;
    segmentBytes: number;
    syncs: number;
    syncNanos: number;
    full: boolean;
    failed: boolean;
  };
  groups: RaftGroup[];
  registry: {
    services: number;
    instances: number;
    statuses: Record<string, number>;
    beats: number;
    changes: number;
  };
  /** Totals over all virtual hosts. */
  messaging: {
    /** True if messaging stats require authentication and no user is signed in. */
    hidden?: boolean;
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
  };
  /** Describes which clients each listener accepts. `messaging` covers several listeners. */
  access: Record<string, string>;
}

/** The placeholder for messaging stats that require authentication. */
const NO_MESSAGING: Overview["messaging"] = {
  hidden: true,
  connections: 0,
  queues: 0,
  consumers: 0,
  ready: 0,
  unacked: 0,
  bytes: 0,
  published: 0,
  delivered: 0,
  acked: 0,
  redelivered: 0,
};

export interface RaftGroup {
  id: number;
  /** `meta`, the number of a data group, or `memory`. */
  name: string;
  role: string;
  term: number;
  leader: number;
  voters: number[];
  appliedOffset: number;
  endOffset: number;
  snapshotOffset: number;
  bytesUnderWay: number;
}

export interface ClusterNode {
  node: number;
  name: string;
  state: "up" | "away";
  leads: number;
  /** Absent while the node is down. */
  behind?: number;
  mayStop: boolean;
  /** Starts with yes or no. */
  stopSentence: string;
  impairments: string[];
  address?: string;
  release?: string;
  /** The node leads no raft group until it restarts. */
  drained?: boolean;
  /** The node is being replaced. */
  leaving?: boolean;
}

/** The steps of replacing or removing a node, one sentence each. */
export interface Plan {
  /** Why the operation is not possible, or empty if it is. */
  objection: string;
  losesData: boolean;
  steps: string[];
}

export interface Replacement extends Plan {
  needsMachine: boolean;
}

/** Leader transfers that even out the load across the nodes. */
export interface Rebalance {
  moves: { group: string; from: string; to: string; percent: number }[];
  nodes: { node: number; name: string; percentBefore: number; percentAfter: number }[];
}

/** Proposed moves of data replicas to other nodes. */
export interface ReplicaMoves {
  /** Why no replicas can move now, or empty if they can. */
  objection: string;
  moves: { from: number; fromName: string; to: number; toName: string; why: string; steps: string[] }[];
}

export interface Invitation {
  address: string;
  token: string;
}

export interface ClusterGroup {
  name: string;
  /** -1 if there is no leader. */
  leader: number;
  voters: number[];
  endOffset: number;
  /** The lag in entries, by node id. */
  behind: Record<string, number>;
}

export interface Cluster {
  state: "HEALTHY" | "DEGRADED" | "HALTED";
  verdict: string;
  /** The progress of a replica move, or empty if there is none. */
  moving?: string;
  /** The source node of the replica move. */
  movingFrom?: number;
  nodes: ClusterNode[];
  groups: ClusterGroup[];
}

/** The metric history that the node keeps in memory. Each series has the same length as `atMs`. */
export interface History {
  nowMs: number;
  stepMs: number;
  atMs: number[];
  series: Record<string, (number | null)[]>;
  /** Oldest first. */
  events: Event[];
}

export interface Event {
  atMs: number;
  kind: string;
  text: string;
}

/** The identity of this browser. `user` is empty if the node required no authentication. */
export interface Session {
  user: string;
  role: string;
  /** The namespaces that the user is restricted to, or empty for all. */
  namespaces: string[];
  /** Whether any users exist. */
  users: boolean;
  /** Whether the user signed in through the form, and can therefore sign out. */
  session: boolean;
}

export const nodeApi = {
  overview: async (): Promise<Overview> => {
    const response = await call<Omit<Overview, "messaging"> & Partial<Overview>>("GET", "overview");
    return { ...response, messaging: response.messaging ?? NO_MESSAGING };
  },
  history: (lastMs: number, stepMs: number) => call<History>("GET", `history?lastMs=${lastMs}&stepMs=${stepMs}`),
  cluster: () => call<Cluster>("GET", "cluster"),
  invite: () => call<Invitation>("POST", "cluster/invitations", { address: "" }),
  drainNode: (node: number, drained: boolean) => call<unknown>(drained ? "PUT" : "DELETE", `cluster/nodes/${node}/drained`),
  replacement: (node: number) => call<Replacement>("GET", `cluster/nodes/${node}/replacement`),
  replaceNode: (node: number, losingData: boolean) =>
    call<unknown>("PUT", `cluster/nodes/${node}/replaced?lose-data=${losingData}`),
  removal: (node: number) => call<Plan>("GET", `cluster/nodes/${node}/removal`),
  removeNode: (node: number, losingData: boolean) =>
    call<unknown>("DELETE", `cluster/nodes/${node}?lose-data=${losingData}`),
  /** Measures the load for `seconds` before it plans the transfers. */
  rebalance: (seconds: number, dryRun: boolean) => call<Rebalance>("POST", "cluster/rebalance", { seconds, dryRun }),
  replicaMoves: () => call<ReplicaMoves>("GET", "cluster/copies"),
  moveReplicas: (from: number, to: number) => call<unknown>("POST", "cluster/copies", { from: `${from}`, to: `${to}` }),
  cancelReplicaMove: (node: number) => call<unknown>("PUT", `cluster/nodes/${node}/copies`),
  cancelReplacement: (node: number) => call<unknown>("DELETE", `cluster/nodes/${node}/replaced`),
  session: () => call<Session>("GET", "session"),
  signIn: (user: string, password: string) => call<Session>("POST", "session", { user, password }),
  signOut: () => call<unknown>("DELETE", "session"),
};
