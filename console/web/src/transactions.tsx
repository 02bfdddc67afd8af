import { useState } from "preact/hooks";
import { link, linkBack, setViewParams, useHashLocation } from "./hash-router";
import { Dialog, errorMessage } from "./dialog";
import { Field, textOf } from "./forms";
import { ago, count, dateTime } from "./format";
import { live } from "./live";
import { usePolled } from "./polling";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { transactionApi, type Call, type State, type Transaction, type TransactionDetails } from "./transaction-api";

const POLL_INTERVAL_MS = 2_000;
const CHOICES: Record<State, string> = { "": "All", open: "Open", held_up: "Stalled", parked: "Parked" };

const MODES = { saga: "saga", tcc: "TCC", xa: "XA", at: "AT", message: "message", workflow: "workflow" };

/**
 * Returns a transaction's status label, and the CSS classes that show whether it needs attention.
 */
function statusOf(each: Transaction): [label: string, statusClass: string] {
  if (each.parked) {
    return ["parked, needs an operator", "status bad"];
  }
  if (each.stopped) {
    return ["stopped, not rolled back", "status bad"];
  }
  if (each.skipped && (each.status === "succeeded" || each.status === "failed")) {
    return [each.status === "failed" ? "rolled back, calls skipped" : "succeeded, calls skipped", "status warn"];
  }
  const label = {
    prepared: "undecided",
    submitted: "in progress",
    aborting: "rolling back",
    succeeded: "succeeded",
    failed: "rolled back",
  }[each.status];
  return each.heldUp ? [label + ", stalled", "status warn"] : [label, each.status === "succeeded" ? "status ok" : "status off"];
}

/** Lists distributed transactions, newest first, or shows one. */
export function Transactions({ gid }: { gid: string }) {
  return gid === "" ? <List /> : <TransactionPage key={gid} gid={gid} />;
}

function List() {
  const { params } = useHashLocation();
  const openDialog = params.get("state") ?? "";
  const state = Object.hasOwn(CHOICES, openDialog) ? (openDialog as State) : "";
  const search = params.get("find") ?? "";
  const { value, problem } = usePolled(`transactions ${state} ${search}`, () => transactionApi.list(state, search), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title">
        <h1>Transactions</h1>
        <div class="choices" role="group" aria-label="Filter by state">
          {Object.entries(CHOICES).map(([each, title]) => (
            <button key={each} type="button" aria-pressed={each === state} onClick={() => setViewParams({ state: each }, true)}>
              {title}
            </button>
          ))}
        </div>
        <Search label="Find an ID, address or note" value={search} onInput={(find) => setViewParams({ find }, false)} />
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== null &&
        (value.items.length === 0 ? (
          <p class="panel notice">
            {state === "" && search === ""
              ? "No transactions yet."
              : search === ""
                ? "No transactions are in this state."
                : "No transaction ID, address or note matches the search."}
          </p>
        ) : (
          <Rows items={value.items} more={value.next !== undefined} />
        ))}
    </>
  );
}

function Rows({ items, more }: { items: Transaction[]; more: boolean }) {
  return (
    <>
      <div class="panel scroll">
        <table class="stacks" onKeyDown={onRowKeyDown}>
          <thead>
            <tr>
              <th scope="col">Transaction</th>
              <th scope="col">State</th>
              <th scope="col">Started</th>
              <th scope="col" class="number">Branches</th>
              <th scope="col">Error</th>
            </tr>
          </thead>
          <tbody>
            {items.map((each) => {
              const [label, statusClass] = statusOf(each);
              return (
                <tr key={each.gid}>
                  <th scope="row" class="name">
                    <a data-row class="row" href={link("transactions", each.gid)}>
                      <Text value={each.gid} />
                    </a>{" "}
                    <span class="faint">{MODES[each.mode]}</span>
                  </th>
                  <td>
                    <span class={statusClass}>{label}</span>
                  </td>
                  <td data-label="started">{dateTime(each.createdMs)}</td>
                  <td class="number" data-label="branches">
                    {count(each.branches)}
                  </td>
                  <td class="name">
                    {each.problem !== "" && <Text value={each.problem} max={160} />}
                  </td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      {more && <p class="faint">Showing the newest {count(items.length)}. Search to find older transactions.</p>}
    </>
  );
}

function TransactionPage({ gid }: { gid: string }) {
  const [epoch, setEpoch] = useState(0);
  const { value, notFound, problem } = usePolled("transaction " + gid, () => transactionApi.one(gid), epoch, POLL_INTERVAL_MS);
  return (
    <>
      <a class="up" href={linkBack("transactions")}>
        All transactions
      </a>
      <div class="title">
        <h1>
          <Text value={gid} />
        </h1>
      </div>
      {notFound && <p class="panel notice">This transaction does not exist, or it finished and is no longer retained.</p>}
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== null && !notFound && (
        <>
          <Summary of={value} />
          <Actions of={value} changed={() => setEpoch((n) => n + 1)} />
          <Calls of={value} changed={() => setEpoch((n) => n + 1)} />
          <OperatorActions of={value} />
        </>
      )}
    </>
  );
}

function Summary({ of }: { of: TransactionDetails }) {
  const [label, statusClass] = statusOf(of);
  return (
    <dl class="panel details connection">
      <div>
        <dt>State</dt>
        <dd>
          <span class={statusClass}>{label}</span>
        </dd>
      </div>
      <div>
        <dt>Mode</dt>
        <dd>{MODES[of.mode]}</dd>
      </div>
      <div>
        <dt>Started</dt>
        <dd>
          {dateTime(of.createdMs)}
          {of.user !== "" && (
            <>
              {" by "}
              <Text value={of.user} />
            </>
          )}
        </dd>
      </div>
      {of.reason !== "" && (
        <div>
          <dt>{of.stopped ? "Stop reason" : of.status === "succeeded" ? "Result" : "Rollback reason"}</dt>
          <dd>
            <Text value={of.reason} />
          </dd>
        </div>
      )}
    </dl>
  );
}

function Actions({ of, changed }: { of: TransactionDetails; changed: () => void }) {
  const [openDialog, setOpenDialog] = useState(false);
  const [problem, setProblem] = useState("");
  if (of.status === "succeeded" || of.status === "failed") {
    return null;
  }
  const retry = async () => {
    try {
      await transactionApi.retry(of.gid);
      setProblem("");
      changed();
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  return (
    <>
      <div class="buttons mending">
        {live.canWrite && of.heldUp && (
          <button type="button" class="primary" onClick={() => void retry()}>
            Retry now
          </button>
        )}
        {live.canWrite && of.status !== "aborting" && of.mode !== "message" && of.mode !== "workflow" && (
          <button type="button" class="danger" onClick={() => setOpenDialog(true)}>
            Roll back…
          </button>
        )}
      </div>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      {openDialog && (
        <Dialog
          title="Roll back transaction"
          action="Roll back"
          danger
          close={() => setOpenDialog(false)}
          run={async (fields) => {
            await transactionApi.compensate(of.gid, textOf(fields, "reason"));
            changed();
          }}
        >
          <p>Each service is called to undo its work. Your user name and the reason are recorded with the transaction.</p>
          <Field label="Reason" name="reason" required />
        </Dialog>
      )}
    </>
  );
}

const STATES = {
  waiting: "not called yet",
  called: "called",
  paused: "no result",
  parked: "parked",
  succeeded: "succeeded",
  failed: "failed",
  skipped: "skipped",
};

/** Lists the calls to the transaction's branches, in order. */
function Calls({ of, changed }: { of: TransactionDetails; changed: () => void }) {
  const [skipped, setSkipped] = useState<Call | null>(null);
  const calls = of.calls.filter((each) => each.target !== "" && (each.state !== "waiting" || isRelevant(of, each)));
  const now = Date.now();
  return (
    <section>
      <h2>Calls</h2>
      <div class="panel scroll">
        <table class="stacks">
          <thead>
            <tr>
              <th scope="col">Branch</th>
              <th scope="col">Operation</th>
              <th scope="col">State</th>
              <th scope="col" class="number">Attempts</th>
              <th scope="col">Error</th>
            </tr>
          </thead>
          <tbody>
            {calls.map((each) => (
              <tr key={each.branch + each.op}>
                <th scope="row" class="name">
                  {each.branch} <Text value={each.target} />
                </th>
                <td>{each.op}</td>
                <td>
                  <span class={statusClass(each)}>{STATES[each.state]}</span>{" "}
                  {each.nextMs !== undefined && <span class="faint">retry in {ago(Math.max(0, each.nextMs - now))}</span>}
                  {each.endedMs !== undefined && <span class="faint">{dateTime(each.endedMs)}</span>}
                  {live.canWrite && (each.state === "paused" || each.state === "parked") && (
                    <button type="button" class="inline" onClick={() => setSkipped(each)}>
                      Skip…
                    </button>
                  )}
                </td>
                <td class="number" data-label="attempts">
                  {count(each.tries)}
                </td>
                <td class="name">
                  {each.problem !== "" && <Text value={each.problem} max={300} />}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {skipped !== null && (
        <Dialog
          title={`Skip branch ${skipped.branch}`}
          action="Skip"
          danger
          close={() => setSkipped(null)}
          run={async (fields) => {
            await transactionApi.skip(of.gid, skipped.branch, textOf(fields, "reason"));
            changed();
          }}
        >
          <p>
            The transaction continues as if the call to <Text value={skipped.target} /> had succeeded. Skip it only if
            the work was done manually or is not needed.
          </p>
          <Field label="Reason" name="reason" required />
        </Dialog>
      )}
    </section>
  );
}

/**
 * Whether a call that has not been made yet is relevant: rollback calls during a rollback, and
 * other calls otherwise.
 */
function isRelevant(of: TransactionDetails, each: Call): boolean {
  const isRollback = ["compensate", "cancel", "rollback"].includes(each.op);
  return isRollback === (of.status === "aborting" || of.status === "failed");
}

function statusClass(each: Call): string {
  switch (each.state) {
    case "succeeded":
      return "status ok";
    case "paused":
      return "status warn";
    case "parked":
    case "failed":
      return "status bad";
    default:
      return "status off";
  }
}

function OperatorActions({ of }: { of: TransactionDetails }) {
  return of.acts.length === 0 ? null : (
    <section>
      <h2>Operator actions</h2>
      <div class="panel scroll">
        <table class="stacks">
          <tbody>
            {of.acts.map((act, at) => (
              <tr key={at}>
                <th scope="row">{dateTime(act.atMs)}</th>
                <td class="name">
                  <Text value={act.user || "anonymous"} />
                </td>
                <td>{act.what}</td>
                <td class="name">
                  {act.reason !== "" && <Text value={act.reason} />}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}
