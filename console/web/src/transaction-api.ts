import { call } from "./api";

/** A distributed transaction, as listed. */
export interface Transaction {
  gid: string;
  mode: "saga" | "tcc" | "xa" | "at" | "message" | "workflow";
  status: "prepared" | "submitted" | "aborting" | "succeeded" | "failed";
  branches: number;
  createdMs: number;
  changedMs: number;
  /** Stalled: a call has had no result and will be retried. */
  heldUp: boolean;
  /** Automatic retries have stopped. */
  parked: boolean;
  /** The transaction was force-stopped without calls to its remaining branches. */
  stopped: boolean;
  /** An operator skipped one of its calls. */
  skipped: boolean;
  /** The current error or the reason for the rollback, or empty. */
  problem: string;
}

/** A call to a branch. */
export interface Call {
  branch: string;
  op: string;
  /** Empty if there is nothing to call. */
  target: string;
  state: "waiting" | "called" | "paused" | "parked" | "succeeded" | "failed" | "skipped";
  tries: number;
  firstMs?: number;
  nextMs?: number;
  endedMs?: number;
  problem: string;
}

export interface TransactionDetails extends Transaction {
  reason: string;
  user: string;
  note: string;
  timeoutMs: number;
  calls: Call[];
  acts: { atMs: number; user: string; what: string; reason: string }[];
}

/** The state filter of the transaction list. */
export type State = "" | "open" | "held_up" | "parked";

const path = (gid: string, what = "") => "transactions/" + encodeURIComponent(gid) + what;

export const transactionApi = {
  /** Lists up to 100 transactions, newest first. */
  list: (state: State, search: string) => {
    const query = new URLSearchParams({ state, search });
    return call<{ items: Transaction[]; next?: string }>("GET", "transactions?" + query);
  },
  one: (gid: string) => call<TransactionDetails>("GET", path(gid)),
  retry: (gid: string) => call<TransactionDetails>("POST", path(gid, "/retry"), {}),
  compensate: (gid: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/compensate"), { reason }),
  skip: (gid: string, branch: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/skip"), { branch, reason }),
};
