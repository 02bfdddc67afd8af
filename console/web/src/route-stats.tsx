import { useEffect, useRef, useState } from "preact/hooks";
import type { Route, RoutePage, RouteTotals } from "./api";
import { figure, inSeconds, pluralize, rateOf } from "./format";
import { t } from "./i18n";
import { Plot } from "./plot";

export const POLL_INTERVAL_MS = 1_000;
/** The number of polls, one per second, that a route's rates and latencies cover. */
const WINDOW = 10;
const HISTORY = 300;
/** The upper bound of the first latency bucket. Each further bucket doubles it. */
const FIRST_BUCKET_MS = 0.25;

export interface Recent {
  requestsPerS: number;
  clientErrorsPerS: number;
  serverErrorsPerS: number;
  medianMs: number | null;
  p99Ms: number | null;
}

type Sample = Recent & { atMs: number; running: number };

/** Returns the upper bound of the bucket that contains the quantile, or null without requests. */
function quantileMs(times: number[], quantile: number): number | null {
  const all = times.reduce((sum, each) => sum + each, 0);
  let cumulative = 0;
  for (const [step, each] of times.entries()) {
    cumulative += each;
    if (all > 0 && cumulative >= all * quantile) {
      return FIRST_BUCKET_MS * 2 ** step;
    }
  }
  return null;
}

/** Computes rates between two polls. */
function ratesBetween(before: RouteTotals, after: RouteTotals, seconds: number): Recent {
  const rate = (of: (totals: RouteTotals) => number) => Math.max(0, of(after) - of(before)) / seconds;
  const times = after.times.map((each, step) => Math.max(0, each - before.times[step]!));
  return {
    requestsPerS: rate((totals) => totals.requests),
    clientErrorsPerS: rate((totals) => totals.clientErrors),
    serverErrorsPerS: rate((totals) => totals.serverErrors),
    medianMs: quantileMs(times, 0.5),
    p99Ms: quantileMs(times, 0.99),
  };
}

type Counters = Pick<RoutePage, "totals" | "items" | "missingNodes">;

interface Poll {
  atMs: number;
  page: Counters;
}

interface Rates {
  history: Sample[];
  /** By route id. A route has no entry until it has been polled twice. */
  recent: Map<string, Recent>;
}

/** Derives current rates from the node's cumulative counters. */
export function useRates(page: Counters | null): Rates {
  const polls = useRef<Poll[]>([]);
  const [rates, setRates] = useState<Rates>({ history: [], recent: new Map() });
  useEffect(() => {
    if (page === null) {
      return;
    }
    const now = { atMs: performance.now(), page };
    const last = polls.current.at(-1);
    polls.current = [...polls.current.slice(1 - WINDOW), now];
    // The sums jump when a node restarts, drops out or returns.
    if (last === undefined || last.page.missingNodes !== page.missingNodes || last.page.totals.requests > page.totals.requests) {
      polls.current = [now];
      return;
    }
    const recent = new Map<string, Recent>();
    for (const route of page.items) {
      const first = polls.current.find((each) => each !== now && each.page.items.some((other) => other.id === route.id));
      const before = first?.page.items.find((other) => other.id === route.id);
      if (first !== undefined && before !== undefined) {
        recent.set(route.id, ratesBetween(before, route, (now.atMs - first.atMs) / 1_000));
      }
    }
    const all = ratesBetween(last.page.totals, page.totals, (now.atMs - last.atMs) / 1_000);
    const sample = { ...all, running: page.totals.running, atMs: Date.now() };
    setRates(({ history }) => ({ history: [...history.slice(1 - HISTORY), sample], recent }));
  }, [page]);
  return rates;
}

export const perSecond = (n: number) => rateOf(figure(n));
export const ms = (n: number) => (n >= 1_000 ? inSeconds(figure(n / 1_000)) : t("{count} ms", { count: figure(n) }));

export function Plots({ history, missingNodes }: { history: Sample[]; missingNodes: number }) {
  return (
    <>
      <h2 class="span">
        {t("Last five minutes")}
        {history.length < HISTORY && <small>{t("recorded while this page is open")}</small>}
        {missingNodes > 0 && <span class="tag warn">{t("without {unreachableNodes}", { unreachableNodes: pluralize(missingNodes, "unreachable node") })}</span>}
      </h2>
      <div class="plots four">
        <Plot title={t("Requests")} hint={t("Requests completed on all nodes")} history={history} value={(s) => s.requestsPerS} format={perSecond} minScale={1} />
        <Plot title={t("Errors")} hint={t("Responses with status 500 or higher")} history={history} value={(s) => s.serverErrorsPerS} format={perSecond} minScale={1} />
        <Plot title={t("Median")} hint={t("Median request latency")} history={history} value={(s) => s.medianMs} format={ms} minScale={1} />
        <Plot title="p99" hint={t("99th percentile of request latency")} history={history} value={(s) => s.p99Ms} format={ms} minScale={1} />
      </div>
    </>
  );
}

const BREAKER_STATES = { NONE: [t("none"), "faint"], CLOSED: [t("breaker|closed"), "status ok"], HALF_OPEN: [t("half-open"), "status warn"], OPEN: [t("breaker|open"), "status bad"] } as const;

/** Shows the worst state of a route's circuit breaker on any node. */
export function Breaker({ state }: { state: Route["breaker"] }) {
  const [label, classes] = BREAKER_STATES[state];
  return <span class={classes}>{label}</span>;
}
