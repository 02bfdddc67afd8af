import { useEffect, useRef, useState } from "preact/hooks";
import { linkWithParams } from "./hash-router";
import { api, type Route, type RoutePage, type RouteTotals } from "./api";
import { count, pluralize, figure } from "./format";
import { usePolled } from "./polling";
import { SortableHeading, Pager, useListControls } from "./paging";
import { Plot } from "./plot";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { RouteTester } from "./route-tester";

const POLL_INTERVAL_MS = 1_000;
/** The number of polls, one per second, that a route's rates and latencies cover. */
const WINDOW = 10;
const HISTORY = 300;
/** The upper bound of the first latency bucket. Each further bucket doubles it. */
const FIRST_BUCKET_MS = 0.25;

interface Recent {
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

/** Computes rates between two polls. The counters start from zero when the node restarts. */
function ratesBetween(before: RouteTotals, after: RouteTotals, seconds: number): Recent {
  const restarted = after.requests < before.requests;
  const rate = (of: (totals: RouteTotals) => number) => Math.max(0, of(after) - (restarted ? 0 : of(before))) / seconds;
  const times = after.times.map((each, step) => Math.max(0, each - (restarted ? 0 : before.times[step]!)));
  return {
    requestsPerS: rate((t) => t.requests),
    clientErrorsPerS: rate((t) => t.clientErrors),
    serverErrorsPerS: rate((t) => t.serverErrors),
    medianMs: quantileMs(times, 0.5),
    p99Ms: quantileMs(times, 0.99),
  };
}

interface Poll {
  atMs: number;
  page: RoutePage;
}

interface Rates {
  history: Sample[];
  /** By route id. A route has no entry until it has been polled twice. */
  recent: Map<string, Recent>;
}

/** Derives current rates from the node's cumulative counters. */
function useRates(page: RoutePage | null): Rates {
  const polls = useRef<Poll[]>([]);
  const [rates, setRates] = useState<Rates>({ history: [], recent: new Map() });
  useEffect(() => {
    if (page === null) {
      return;
    }
    const now = { atMs: performance.now(), page };
    const last = polls.current.at(-1);
    polls.current = [...polls.current.slice(1 - WINDOW), now];
    if (last === undefined) {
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

const perSecond = (n: number) => figure(n) + "/s";
const ms = (n: number) => (n >= 1_000 ? figure(n / 1_000) + " s" : figure(n) + " ms");

/** Lists the gateway's routes with their current stats, and the route tester. */
export function Routes() {
  const list = useListControls("");
  const { value: page, problem } = usePolled(
    "routes " + JSON.stringify(list.part),
    () => api.routes(list.part),
    0,
    POLL_INTERVAL_MS,
  );
  const { history, recent } = useRates(page);
  return (
    <div class="listing">
      <div class="title">
        <h1>Routes</h1>
        {page !== null && <p>{pluralize(page.total, "route")}, in match order</p>}
        <Search label="Find a route" value={list.part.name} onInput={list.find} />
      </div>
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.total === 0 ? (
        <FirstRoute />
      ) : (
        <>
          <Plots history={history} />
          {page.found === 0 ? (
            <p class="panel notice list">No route ID, target or predicate matches the search.</p>
          ) : (
            <div class="list">
              <div class="panel scroll">
                <table class="stacks" onKeyDown={onRowKeyDown}>
                  <thead>
                    <tr>
                      <SortableHeading list={list} by="id">Route</SortableHeading>
                      <th scope="col">Target</th>
                      <th scope="col" class="number">Requests</th>
                      <th scope="col" class="number">4xx</th>
                      <th scope="col" class="number">5xx</th>
                      <SortableHeading list={list} by="running" number>In flight</SortableHeading>
                      <th scope="col" class="number">Median</th>
                      <th scope="col" class="number">p99</th>
                      <SortableHeading list={list} by="requests" number>Total</SortableHeading>
                      <SortableHeading list={list} by="serverErrors" number>Failed</SortableHeading>
                    </tr>
                  </thead>
                  <tbody>
                    {page.items.map((each) => (
                      <Row key={each.id} route={each} recent={recent.get(each.id)} />
                    ))}
                  </tbody>
                </table>
              </div>
              <Pager page={page} goToPage={list.goToPage} />
            </div>
          )}
          <RouteTester />
        </>
      )}
    </div>
  );
}

function Plots({ history }: { history: Sample[] }) {
  return (
    <>
      <h2 class="span">
        Last five minutes
        {history.length < HISTORY && <small>recorded while this page is open</small>}
      </h2>
      <div class="plots four">
        <Plot title="Requests" hint="Requests completed by all routes on this node" history={history} value={(s) => s.requestsPerS} format={perSecond} minScale={1} />
        <Plot title="Errors" hint="Responses with status 500 or higher" history={history} value={(s) => s.serverErrorsPerS} format={perSecond} minScale={1} />
        <Plot title="Median" hint="Median request latency" history={history} value={(s) => s.medianMs} format={ms} minScale={1} />
        <Plot title="p99" hint="99th percentile of request latency" history={history} value={(s) => s.p99Ms} format={ms} minScale={1} />
      </div>
    </>
  );
}

function Row({ route, recent }: { route: Route; recent: Recent | undefined }) {
  const rate = (n: number | undefined) => (n === undefined ? "–" : perSecond(n));
  const time = (n: number | null | undefined) => (n === undefined || n === null ? "–" : ms(n));
  const cellClass = (n: number | null | undefined) => (n ? "number" : "number nil");
  return (
    <tr>
      <th scope="row" class="name">
        <a data-row class="row" href={linkWithParams({ find: route.id }, "routes")}>
          <Text value={route.id} />
        </a>
        {route.namespace !== "default" && (
          <span class="tag">
            in <Text value={route.namespace} />
          </span>
        )}
        {route.predicates.map((each) => (
          <span key={each} class="tag">
            <Text value={each} />
          </span>
        ))}
      </th>
      <td class="name">
        <Text value={route.uri} />
      </td>
      <td class="number" data-label="requests">{rate(recent?.requestsPerS)}</td>
      <td class={cellClass(recent?.clientErrorsPerS)} data-label="4xx">{rate(recent?.clientErrorsPerS)}</td>
      <td class={cellClass(recent?.serverErrorsPerS) + (recent?.serverErrorsPerS ? " warn" : "")} data-label="5xx">{rate(recent?.serverErrorsPerS)}</td>
      <td class={cellClass(route.running)} data-label="in flight">{count(route.running)}</td>
      <td class={cellClass(recent?.medianMs)} data-label="median">{time(recent?.medianMs)}</td>
      <td class={cellClass(recent?.p99Ms)} data-label="p99">{time(recent?.p99Ms)}</td>
      <td class="number" data-label="total">{count(route.requests)}</td>
      <td class={cellClass(route.serverErrors)} data-label="failed">{count(route.serverErrors)}</td>
    </tr>
  );
}

function FirstRoute() {
  return (
    <div class="panel notice list">
      <p>No routes yet. Import a Spring Cloud Gateway configuration file unchanged, or create a route:</p>
      <pre tabIndex={0}>{"mainstay route import application.yml\nmainstay route create orders lb://orders --when 'Path=/orders/**'"}</pre>
    </div>
  );
}
