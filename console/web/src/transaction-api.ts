import { type ListQuery, type Page, call, items, listQuery, name } from "./api/call";
import type * as schema from "./api/schema";

export type Transaction = schema.TransactionRow;
export type Call = schema.BranchCall;
export type TransactionDetails = schema.Transaction;

/** The state filter of the transaction list. */
export type State = "" | "open" | "held_up" | "parked" | "failed";

const path = (gid: string, what = "") => "transactions/" + encodeURIComponent(gid) + what;

export const transactionApi = {
  /** Lists up to 100 transactions, newest first. */
  list: (state: State, search: string, mode: string, after: string) => {
    const query = new URLSearchParams({ [state === "failed" ? "status" : "state"]: state, search, mode, after });
    return call<schema.Transactions>("GET", "transactions?" + query);
  },
  one: (gid: string) => call<TransactionDetails>("GET", path(gid)),
  history: (gid: string) => call<schema.CallHistory>("GET", path(gid, "/history")),
  retry: (gid: string) => call<TransactionDetails>("POST", path(gid, "/retry"), {}),
  compensate: (gid: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/compensate"), { reason }),
  skip: (gid: string, branch: string, reason: string) => call<TransactionDetails>("POST", path(gid, "/skip"), { branch, reason }),
};

export const hasEnded = (each: Transaction) => each.status === "succeeded" || each.status === "failed";

/** A run of a job is a transaction whose ID has the job's name and its due time. */
export const isRunOf = (job: string, each: Transaction) => /^job-(.*)-\d+$/.exec(each.gid)?.[1] === job;

export const jobApi = {
  list: (query: ListQuery) => call<Page<schema.Job>>("GET", "jobs?" + listQuery(query)),
  find: async (job: string) => (await items<schema.Job>("jobs?name=" + name(job))).find((each) => each.name === job),
  put: (job: string, body: Pick<schema.Job, "schedule" | "zone" | "target" | "payload">) => call<unknown>("PUT", "jobs/" + name(job), body),
  remove: (job: string) => call<unknown>("DELETE", "jobs/" + name(job)),
  runs: async (job: string) => (await items<Transaction>(`transactions?search=job-${name(job)}-`)).filter((each) => isRunOf(job, each)),
  stalledRuns: () => items<Transaction>("transactions?state=held_up&search=job-&limit=1000"),
};
