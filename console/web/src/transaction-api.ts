import { type ListQuery, type Page, call, items, listQuery, name, put, ApiError } from "./api/call";
import type * as schema from "./api/schema";
import { InputError } from "./dialog";

export type Transaction = schema.TransactionRow;
export type Call = schema.BranchCall;
export type TransactionDetails = schema.Transaction;

/** The state filter of the transaction list. */
export type State = "" | "open" | "held_up" | "parked" | "failed";

const path = (gid: string, what = "") => "transactions/" + encodeURIComponent(gid) + what;

/** Resolves what a restore has parked, and fails with the first that stays unresolved. */
async function resolve(resource: string, body: object) {
  const [first] = (await call<schema.Resolution>("POST", resource + "/resolve", body)).unresolved;
  if (first !== undefined) {
    throw new InputError(`${first.name}: ${first.reason}`);
  }
}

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
  resolve: (action: string, names: string[], reason: string) => resolve("transactions", { action, names, reason }),
};

export const hasEnded = (each: Transaction) => each.status === "succeeded" || each.status === "failed";

/** A run of a job is a transaction whose ID has the job's name and its due time. */
export const isRunOf = (job: string, each: Transaction) => /^job-(.*)-\d+$/.exec(each.gid)?.[1] === job;

export type JobDefinition = Pick<schema.Job, "schedule" | "zone" | "target" | "payload">;

/** Stops a job's unfinished runs, which would otherwise be retried for ever. */
async function stopRuns(job: string, reason: string) {
  for (let after: string | undefined = ""; after !== undefined; ) {
    const page: schema.Transactions = await transactionApi.list("open", `job-${job}-`, "", after);
    for (const run of page.items.filter((each) => isRunOf(job, each))) {
      // A conflict means that the run has ended meanwhile.
      await call("POST", path(run.gid, "/stop"), { reason }).catch((failure: unknown) => (failure instanceof ApiError && failure.status === 409 ? undefined : Promise.reject(failure)));
    }
    after = page.next;
  }
}

export const jobApi = {
  list: (query: ListQuery) => call<Page<schema.Job>>("GET", "jobs?" + listQuery(query)),
  find: async (job: string) => (await items<schema.Job>("jobs?name=" + name(job))).find((each) => each.name === job),
  /** @param seen the job when the editor opened; null to create it */
  put: (job: string, seen: JobDefinition | null, body: JobDefinition) =>
    put<unknown>("jobs/" + name(job), seen && { schedule: seen.schedule, zone: seen.zone, target: seen.target, payload: seen.payload }, body),
  stopRuns,
  remove: (job: string) => call<unknown>("DELETE", "jobs/" + name(job)),
  resolve: (action: "run" | "skip", job: string) => resolve("jobs", { action, names: [job] }),
  runs: async (job: string) => (await items<Transaction>(`transactions?search=job-${name(job)}-`)).filter((each) => isRunOf(job, each)),
  hasOpenRuns: async (job: string) => (await items<Transaction>(`transactions?state=open&limit=1000&search=job-${name(job)}-`)).some((each) => isRunOf(job, each)),
  stalledRuns: () => items<Transaction>("transactions?state=held_up&search=job-&limit=1000"),
};
