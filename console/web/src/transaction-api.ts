import { call } from "./api";
import type * as schema from "./api/schema";

export type Transaction = schema.TransactionRow;
export type Call = schema.BranchCall;
export type TransactionDetails = schema.Transaction;

/** The state filter of the transaction list. */
export type State = "" | "open" | "held_up" | "parked";

const path = (gid: string, what = "") => "transactions/" + encodeURIComponent(gid) + what;

export const transactionApi = {
  /** Lists up to 100 transactions, newest first. */
  list: (state: State, search: string) => {
    const query = new URLSearchParams({ state, search });
    return call<schema.Transactions>("GET", "transactions?" + query);
  },
  one: (gid: string) => call<TransactionDetails>("GET", path(gid)),
  retry: (gid: string) => call<TransactionDetails>("POST", path(gid, "/retry"), {}),
  compensate: (gid: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/compensate"), { reason }),
  skip: (gid: string, branch: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/skip"), { branch, reason }),
};
