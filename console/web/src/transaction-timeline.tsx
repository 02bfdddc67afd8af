import { useState } from "preact/hooks";
import type { CallHistory } from "./api/schema";
import { ago, dateTimeMs, elapsed, pluralize } from "./format";
import { fromNode, t } from "./i18n";
import { live } from "./live";
import { Pager, pageOf, useListControls } from "./paging";
import { PayloadViewer } from "./payload-viewer";
import { onRowKeyDown } from "./search";
import { Text } from "./text";
import { type Call, type TransactionDetails, hasEnded } from "./transaction-api";

const STATES = {
  waiting: [t("not called"), "off"],
  called: [t("in flight"), "off"],
  paused: [t("no result"), "warn"],
  parked: [t("parked"), "bad"],
  succeeded: [t("succeeded"), "ok"],
  failed: [t("failed"), "bad"],
  skipped: [t("skipped"), "off"],
} as const;

const isRollback = (call: Call) => ["compensate", "cancel", "rollback"].includes(call.op);

/** Returns the calls that were made, and those that the transaction's direction still needs. */
function relevantCalls(of: TransactionDetails): Call[] {
  const rollsBack = of.status === "aborting" || of.status === "failed";
  const notStarted = new Set(of.calls.filter((each) => each.op === "action" && each.state === "waiting").map((each) => each.branch));
  const isNeeded = (each: Call) => (each.op === "check" ? of.status === "prepared" : isRollback(each) ? rollsBack && !notStarted.has(each.branch) : !rollsBack);
  const calls = of.calls.filter((each) => each.target !== "" && (each.state !== "waiting" || isNeeded(each)));
  return [...calls.filter((each) => !isRollback(each)), ...calls.filter(isRollback).reverse()];
}

interface Props {
  of: TransactionDetails;
  history: CallHistory;
  skip: (call: Call) => void;
}

/** Shows the calls of a transaction on a common time axis, with a mark for each failed attempt. */
export function Timeline({ of, history, skip }: Props) {
  const list = useListControls("");
  const page = pageOf(relevantCalls(of), list.part, () => [], {});
  const endMs = hasEnded(of) ? of.changedMs : Math.max(of.changedMs, Date.now());
  return (
    <section aria-label={t("Timeline")}>
      <h2>{t("Timeline")} <small>{t("select a call for its payload and errors")}</small></h2>
      {page.total === 0 ? (
        <p class="panel notice">{t("This transaction has no calls.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks timeline" onKeyDown={onRowKeyDown}>
            <thead>
              <tr>
                <th scope="col">{t("Branch")}</th>
                <th scope="col">{t("Operation")}</th>
                <th scope="col">{t("State")}</th>
                <th scope="col" class="number">{t("Duration")}</th>
                <th scope="col" class="axis"><div><span>0</span><span>{elapsed((endMs - of.createdMs) / 2)}</span><span>{elapsed(endMs - of.createdMs)}</span></div></th>
              </tr>
            </thead>
            <tbody>
              {page.items.map((call) => <CallRows key={call.branch + call.op} of={of} history={history} skip={skip} call={call} endMs={endMs} />)}
            </tbody>
          </table>
        </div>
      )}
      <Pager page={page} goToPage={list.goToPage} />
    </section>
  );
}

function CallRows({ of, history, skip, call, endMs }: Props & { call: Call; endMs: number }) {
  const [open, setOpen] = useState(call.problem !== "");
  const [label, tone] = STATES[call.state];
  const attempts = history.attempts.filter((each) => each.branch === call.branch && each.op === call.op);
  const payload = history.payloads?.find((each) => each.branch === call.branch);
  const isActive = !of.inDoubt && of.status === (call.op === "check" ? "prepared" : isRollback(call) ? "aborting" : "submitted");
  // An operator's retry resets `firstMs`.
  const startMs = Math.min(call.firstMs ?? call.endedMs ?? endMs, attempts[0]?.atMs ?? Infinity);
  const untilMs = call.endedMs ?? (isActive || call.state === "called" ? endMs : (attempts.at(-1)?.atMs ?? startMs));
  const share = (ms: number) => `${(100 * ms) / Math.max(1, endMs - of.createdMs)}%`;
  const wasCalled = call.state !== "waiting";
  const missing = (attempts[0]?.attempt ?? call.tries) - 1;
  return (
    <>
      <tr>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={() => setOpen(!open)}>
            <span class="faint branch"><Text value={call.branch} /></span>
            <Text value={call.target} />
          </button>
        </th>
        <td>{fromNode(call.op)}</td>
        <td>
          <span class={"status " + tone}>{label}</span>
          {call.tries > 1 && <span class="tag">{pluralize(call.tries, "attempt")}</span>}
          {live.canWrite && isActive && call.op !== "check" && (call.state === "paused" || call.state === "parked") && (
            <button type="button" class="inline" onClick={() => skip(call)}>{t("Skip…")}</button>
          )}
          {isActive && call.nextMs !== undefined && <small class="below">{t("retry in {duration}", { duration: ago(call.nextMs - Date.now()) })}</small>}
        </td>
        <td class="number">{wasCalled && elapsed(untilMs - startMs)}</td>
        <td class="axis">
          <div class="track">
            {wasCalled && <span class={"bar " + tone} title={dateTimeMs(startMs)} style={{ left: share(startMs - of.createdMs), width: share(untilMs - startMs) }} />}
            {attempts.map((each) => <span key={each.attempt} class="attempt" title={t("Attempt {attempt}", { attempt: each.attempt })} style={{ left: share(each.atMs - of.createdMs) }} />)}
          </div>
        </td>
      </tr>
      {open && (
        <tr class="more-of">
          <td colSpan={5}>
            <div class="whole halves">
              {payload !== undefined && payload.payload !== "" ? (
                <PayloadViewer title={t("Payload")} value={payload.payload} encoding={payload.encoding} />
              ) : (
                <p class="faint">{history.payloads === undefined ? t("Your role may not read this payload.") : history.payloads.length === 0 ? t("The payload is no longer retained.") : t("This call has no payload.")}</p>
              )}
              <div>
                <h3>{t("Errors, newest first")}</h3>
                <ul class="attempts">
                  {[...attempts].reverse().map((each) => (
                    <li key={each.attempt}>
                      <small class="below">{t("Attempt {attempt}, {time}", { attempt: each.attempt, time: dateTimeMs(each.atMs) })}</small>
                      <Text value={each.problem || t("still in progress")} />
                    </li>
                  ))}
                  {attempts.length === 0 && call.problem !== "" && <li><Text value={call.problem} /></li>}
                  {missing > 0 ? <li class="faint">{t("{earlierAttempts} not retained", { earlierAttempts: pluralize(missing, "earlier attempt") })}</li> : attempts.length === 0 && call.problem === "" && <li class="faint">{t("none")}</li>}
                </ul>
              </div>
            </div>
          </td>
        </tr>
      )}
    </>
  );
}
