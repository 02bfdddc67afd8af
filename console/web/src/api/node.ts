/** The node, its cluster, and the console session. */
import { call } from "./call";
import type * as schema from "./schema";

export type Problem = schema.Problem;
export type RaftGroup = schema.RaftGroup;
export type ClusterNode = schema.ClusterNode;
export type Plan = schema.Removal;
export type Replacement = schema.Replacement;
export type Rebalance = schema.Rebalance;
export type ReplicaMoves = schema.CopiesPlan;
export type Invitation = schema.Invitation;
export type ClusterGroup = schema.ClusterGroup;
export type Cluster = schema.Cluster;
export type History = schema.History;
export type Event = schema.HistoryEvent;
export type Session = schema.Session;

/** The overview as the pages use it: with registry stats, which every node has, and messaging stats. */
export interface Overview extends Omit<schema.Overview, "registry" | "messaging"> {
  registry: schema.RegistryStats;
  /** `hidden` is true if the stats require authentication and no user is signed in. */
  messaging: schema.MessagingStats & { hidden?: boolean };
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
  duplicates: 0,
};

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
  removal: (node: number) => call<Plan>("GET", `cluster/nodes/${node}/removal?evacuate=true`),
  removeNode: (node: number, losingData: boolean) =>
    call<schema.RemovedNode>("DELETE", `cluster/nodes/${node}?lose-data=${losingData}&evacuate=true`),
  /** Measures the load for `seconds` before it plans the transfers. */
  rebalance: (seconds: number, dryRun: boolean) => call<Rebalance>("POST", "cluster/rebalance", { seconds, dryRun }),
  replicaMoves: () => call<ReplicaMoves>("GET", "cluster/copies"),
  moveReplicas: (from: number, to: number) => call<unknown>("POST", "cluster/copies", { from: `${from || ""}`, to: `${to || ""}` }),
  cancelReplicaMove: (node: number) => call<unknown>("PUT", `cluster/nodes/${node}/copies`),
  cancelReplacement: (node: number) => call<unknown>("DELETE", `cluster/nodes/${node}/replaced`),
  session: () => call<Session>("GET", "session"),
  signIn: (user: string, password: string) => call<Session>("POST", "session", { user, password }),
  signInMethods: () => call<schema.SignInMethods>("GET", "session/methods"),
  beginSingleSignOn: (redirectUri: string) => call<schema.Authorization>("POST", "session/authorization", { redirectUri }),
  finishSingleSignOn: (code: string, verifier: string, redirectUri: string) => call<Session>("POST", "session/code", { code, verifier, redirectUri }),
  signOut: () => call<unknown>("DELETE", "session"),
};
