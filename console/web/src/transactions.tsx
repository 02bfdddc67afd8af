import { useState } from "preact/hooks";
import { link, linkBack, setViewParams, useHashLocation } from "./hash-router";
import { Dialog, errorMessage } from "./dialog";
import { Field, textOf } from "./forms";
import { count, dateTime, elapsed } from "./format";
import { live } from "./live";
import { usePolled } from "./polling";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { Facts, ResourceHeading } from "./page-parts";
import { Timeline } from "./transaction-timeline";
import { hasEnded, transactionApi, type Call, type State, type Transaction, type TransactionDetails } from "./transaction-api";

const POLL_INTERVAL_MS = 2_000;
const CHOICES: Record<State, string> = { "": "All", open: "Open", held_up: "Stalled", parked: "Parked", failed: "Rolled back" };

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
  if (each.skipped && hasEnded(each)) {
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
  const requested = params.get("state") ?? "";
  const state = Object.hasOwn(CHOICES, requested) ? (requested as State) : "";
  const [search = "", mode = "", after = ""] = ["find", "mode", "after"].map((name) => params.get(name) ?? "");
  const { value, problem } = usePolled(JSON.stringify([state, search, mode, after]), () => transactionApi.list(state, search, mode, after), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title">
        <h1>Transactions</h1>
        <div class="choices" role="group" aria-label="Filter by state">
          {Object.entries(CHOICES).map(([each, title]) => (
            <button key={each} type="button" aria-pressed={each === state} onClick={() => setViewParams({ state: each, after: "" }, true)}>
              {title}
            </button>
          ))}
        </div>
        <select aria-label="Filter by mode" value={mode} onChange={(event) => setViewParams({ mode: event.currentTarget.value, after: "" }, true)}>
          {Object.entries({ "": "All modes", ...MODES }).map(([each, title]) => <option key={each} value={each}>{title}</option>)}
        </select>
        <Search label="Find an ID, address or note" value={search} onInput={(find) => setViewParams({ find, after: "" }, false)} />
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== null &&
        (value.items.length === 0 ? (
          <p class="panel notice">
            {state + search + mode + after === ""
              ? "No transactions yet."
              : search === ""
                ? "No transactions match the filter."
                : "No transaction ID, address or note matches the search."}
          </p>
        ) : (
          <TransactionRows items={value.items} />
        ))}
      {(after !== "" || value?.next !== undefined) && (
        <nav class="pager" aria-label="Pagination">
          <button type="button" disabled={after === ""} onClick={() => setViewParams({ after: "" }, true)}>Newest</button>
          <button type="button" disabled={value?.next === undefined} onClick={() => setViewParams({ after: value?.next ?? "" }, true)}>Older</button>
        </nav>
      )}
    </>
  );
}

const durationOf = (each: Transaction) => elapsed((hasEnded(each) ? each.changedMs : Date.now()) - each.createdMs);

export function TransactionRows({ items }: { items: Transaction[] }) {
  return (
    <div class="panel scroll">
      <table class="stacks" onKeyDown={onRowKeyDown}>
        <thead>
          <tr>
            <th scope="col">Transaction</th>
            <th scope="col">State</th>
            <th scope="col">Started</th>
            <th scope="col" class="number">Duration</th>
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
                <td class="number" data-label="duration">{durationOf(each)}</td>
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
  );
}

function TransactionPage({ gid }: { gid: string }) {
  const [epoch, setEpoch] = useState(0);
  const [skipped, setSkipped] = useState<Call | null>(null);
  const { value: found, notFound, problem } = usePolled("transaction " + gid, () => Promise.all([transactionApi.one(gid), transactionApi.history(gid)]), epoch, POLL_INTERVAL_MS);
  const changed = () => setEpoch((n) => n + 1);
  const value = notFound ? undefined : found?.[0];
  return (
    <>
      <ResourceHeading name={gid} up={linkBack("transactions")} upLabel="All transactions" />
      {notFound && <p class="panel notice">This transaction does not exist, or it finished and is no longer retained.</p>}
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== undefined && (
        <>
          <Summary of={value} />
          <Actions of={value} changed={changed} />
          <Timeline of={value} history={found![1]} skip={setSkipped} />
          <OperatorActions of={value} />
        </>
      )}
      {skipped !== null && (
        <Dialog
          title={`Skip branch ${skipped.branch}`}
          action="Skip"
          danger
          close={() => setSkipped(null)}
          run={async (fields) => {
            await transactionApi.skip(gid, skipped.branch, textOf(fields, "reason"));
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
    </>
  );
}

function Summary({ of }: { of: TransactionDetails }) {
  const [label, statusClass] = statusOf(of);
  return (
    <Facts
      values={{
        State: <span class={statusClass}>{label}</span>,
        Mode: MODES[of.mode],
        Started: <>{dateTime(of.createdMs)}{of.user !== "" && <> by <Text value={of.user} /></>}</>,
        Duration: durationOf(of),
        Note: of.note !== "" && of.note !== "{}" && <Text value={of.note} max={200} />,
        [of.stopped ? "Stop reason" : of.status === "succeeded" ? "Result" : "Rollback reason"]: of.reason !== "" && <Text value={of.reason} />,
      }}
    />
  );
}

function Actions({ of, changed }: { of: TransactionDetails; changed: () => void }) {
  const [openDialog, setOpenDialog] = useState(false);
  const [problem, setProblem] = useState("");
  if (hasEnded(of)) {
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
