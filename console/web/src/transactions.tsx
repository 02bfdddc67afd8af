import { useState } from "preact/hooks";
import { link, linkBack, setViewParams, useHashLocation } from "./hash-router";
import { Dialog, errorMessage } from "./dialog";
import { Field, textOf } from "./forms";
import { count, dateTime, elapsed } from "./format";
import { clauses, fromNode, t, tx } from "./i18n";
import { live } from "./live";
import { usePolled } from "./polling";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { Facts, ResourceHeading } from "./page-parts";
import { Timeline } from "./transaction-timeline";
import { hasEnded, transactionApi, type Call, type State, type Transaction, type TransactionDetails } from "./transaction-api";

const POLL_INTERVAL_MS = 2_000;
const CHOICES: Record<State, string> = { "": t("All"), open: t("Open"), held_up: t("Stalled"), parked: t("Parked"), failed: t("Rolled back") };

const MODES = { saga: t("saga"), tcc: "TCC", xa: "XA", at: "AT", message: t("message"), workflow: t("workflow") };

/**
 * Returns a transaction's status label, and the CSS classes that show whether it needs attention.
 */
function statusOf(each: Transaction): [label: string, statusClass: string] {
  if (each.inDoubt) {
    return [t("parked by a restore"), "status bad"];
  }
  if (each.parked) {
    return [t("parked, needs an operator"), "status bad"];
  }
  if (each.stopped) {
    return [t("stopped, not rolled back"), "status bad"];
  }
  if (each.skipped && hasEnded(each)) {
    return [each.status === "failed" ? t("rolled back, calls skipped") : t("succeeded, calls skipped"), "status warn"];
  }
  const label = {
    prepared: t("undecided"),
    submitted: t("in progress"),
    aborting: t("rolling back"),
    succeeded: t("succeeded"),
    failed: t("rolled back"),
  }[each.status];
  return each.heldUp ? [clauses(label, t("stalled")), "status warn"] : [label, each.status === "succeeded" ? "status ok" : "status off"];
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
        <h1>{t("Transactions")}</h1>
        <div class="choices" role="group" aria-label={t("Filter by state")}>
          {Object.entries(CHOICES).map(([each, title]) => (
            <button key={each} type="button" aria-pressed={each === state} onClick={() => setViewParams({ state: each, after: "" }, true)}>
              {title}
            </button>
          ))}
        </div>
        <select aria-label={t("Filter by mode")} value={mode} onChange={(event) => setViewParams({ mode: event.currentTarget.value, after: "" }, true)}>
          {Object.entries({ "": t("All modes"), ...MODES }).map(([each, title]) => <option key={each} value={each}>{title}</option>)}
        </select>
        <Search label={t("Find an ID, address or note")} value={search} onInput={(find) => setViewParams({ find, after: "" }, false)} />
      </div>
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== null &&
        (value.items.length === 0 ? (
          <p class="panel notice">
            {state + search + mode + after === ""
              ? t("No transactions yet.")
              : search === ""
                ? t("No transactions match the filter.")
                : t("No transaction ID, address or note matches the search.")}
          </p>
        ) : (
          <>
            <Resolve of={value.items} />
            <TransactionRows items={value.items} />
          </>
        ))}
      {(after !== "" || value?.next !== undefined) && (
        <nav class="pager" aria-label={t("Pagination")}>
          <button type="button" disabled={after === ""} onClick={() => setViewParams({ after: "" }, true)}>{t("Newest")}</button>
          <button type="button" disabled={value?.next === undefined} onClick={() => setViewParams({ after: value?.next ?? "" }, true)}>{t("Older")}</button>
        </nav>
      )}
    </>
  );
}

/** Offers to commit or roll back those of the shown transactions that a restore has parked. */
function Resolve({ of }: { of: Transaction[] }) {
  const [open, setOpen] = useState<{ commits: boolean; gids: string[] } | null>(null);
  const gids = of.filter((each) => each.inDoubt).map((each) => each.gid);
  return (
    <>
      {live.canWrite && gids.length > 0 && (
        <div class="buttons mending">
          <button type="button" onClick={() => setOpen({ commits: true, gids })}>{t("Commit parked…")}</button>
          <button type="button" class="danger" onClick={() => setOpen({ commits: false, gids })}>{t("Roll back parked…")}</button>
        </div>
      )}
      {open !== null && (
        <Dialog
          title={t("Transactions parked by a restore: {count}", { count: count(open.gids.length) })}
          action={open.commits ? t("Commit") : t("Roll back")}
          danger
          close={() => setOpen(null)}
          run={(fields) => transactionApi.resolve(open.commits ? "commit" : "compensate", open.gids, textOf(fields, "reason"))}
        >
          <p>{t("They may have ended after the backup. Look up their outcomes in your services first.")}</p>
          <Field label={t("Reason")} name="reason" required />
        </Dialog>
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
            <th scope="col">{t("Transaction")}</th>
            <th scope="col">{t("State")}</th>
            <th scope="col">{t("Started")}</th>
            <th scope="col" class="number">{t("Duration")}</th>
            <th scope="col" class="number">{t("Branches")}</th>
            <th scope="col">{t("Error")}</th>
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
                <td data-label={t("started")}>{dateTime(each.createdMs)}</td>
                <td class="number" data-label={t("duration")}>{durationOf(each)}</td>
                <td class="number" data-label={t("branches")}>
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
      <ResourceHeading name={gid} up={linkBack("transactions")} upLabel={t("All transactions")} />
      {notFound && <p class="panel notice">{t("This transaction does not exist, or it finished and is no longer retained.")}</p>}
      {problem !== "" && <p class="panel notice">{problem}</p>}
      {value !== undefined && (
        <>
          <Summary of={value} />
          {value.inDoubt ? <Resolve of={[value]} /> : <Actions of={value} changed={changed} />}
          <Timeline of={value} history={found![1]} skip={setSkipped} />
          <OperatorActions of={value} />
        </>
      )}
      {skipped !== null && (
        <Dialog
          title={t("Skip branch {branch}", { branch: skipped.branch })}
          action={t("Skip")}
          danger
          close={() => setSkipped(null)}
          run={async (fields) => {
            await transactionApi.skip(gid, skipped.branch, textOf(fields, "reason"));
            changed();
          }}
        >
          <p>
            {tx("The transaction continues as if the call to {target} had succeeded. Skip it only if the work was done manually or is not needed.", { target: <Text value={skipped.target} /> })}
          </p>
          <Field label={t("Reason")} name="reason" required />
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
        [t("State")]: <span class={statusClass}>{label}</span>,
        [t("Mode")]: MODES[of.mode],
        [t("Started")]: of.user === "" ? dateTime(of.createdMs) : <>{tx("{time} by {user}", { time: dateTime(of.createdMs), user: <Text value={of.user} /> })}</>,
        [t("Duration")]: durationOf(of),
        [t("Note")]: of.note !== "" && of.note !== "{}" && <Text value={of.note} max={200} />,
        [of.stopped ? t("Stop reason") : of.status === "succeeded" ? t("Result") : t("Rollback reason")]: of.reason !== "" && <Text value={of.reason} />,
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
            {t("Retry now")}
          </button>
        )}
        {live.canWrite && of.status !== "aborting" && of.mode !== "message" && of.mode !== "workflow" && (
          <button type="button" class="danger" onClick={() => setOpenDialog(true)}>
            {t("Roll back…")}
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
          title={t("Roll back transaction")}
          action={t("Roll back")}
          danger
          close={() => setOpenDialog(false)}
          run={async (fields) => {
            await transactionApi.compensate(of.gid, textOf(fields, "reason"));
            changed();
          }}
        >
          <p>{t("Each service is called to undo its work. Your user name and the reason are recorded with the transaction.")}</p>
          <Field label={t("Reason")} name="reason" required />
        </Dialog>
      )}
    </>
  );
}

function OperatorActions({ of }: { of: TransactionDetails }) {
  return of.acts.length === 0 ? null : (
    <section>
      <h2>{t("Operator actions")}</h2>
      <div class="panel scroll">
        <table class="stacks">
          <tbody>
            {of.acts.map((act, at) => (
              <tr key={at}>
                <th scope="row">{dateTime(act.atMs)}</th>
                <td class="name">
                  {act.what !== "park" && act.what !== "resume" && <Text value={act.user || t("anonymous")} />}
                </td>
                <td>{fromNode(act.what)}</td>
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
