import { useEffect, useRef, useState } from "preact/hooks";
import { linkAs } from "./address";
import { api, type Route, type RoutePage, type RouteTotals } from "./api";
import { count, counted, figure } from "./format";
import { useFollowed } from "./followed";
import { Heading, Pager, usePart } from "./pages";
import { Plot } from "./plot";
import { Search, walkRows } from "./search";
import { Text } from "./text";
import { Trial } from "./trial";

const EVERY_MS = 1_000;
/** The number of polls, one per second, that a route's rates and latencies cover. */
const WINDOW = 10;
const HISTORY = 300;
/** The upper bound of the first latency bucket. Each further bucket doubles it. */
const FIRST_MS = 0.25;

interface Recent {
  requestsPerS: number;
  clientErrorsPerS: number;
  serverErrorsPerS: number;
  medianMs: number | null;
  p99Ms: number | null;
}

type Sample = Recent & { atMs: number; running: number };

/** Returns the upper bound of the bucket that contains the quantile, or null without requests. */
function within(times: number[], share: number): number | null {
  const all = times.reduce((sum, each) => sum + each, 0);
  let seen = 0;
  for (const [step, each] of times.entries()) {
    seen += each;
    if (all > 0 && seen >= all * share) {
      return FIRST_MS * 2 ** step;
    }
  }
  return null;
}

/** Computes rates between two polls. The counters start from zero when the node restarts. */
function between(before: RouteTotals, after: RouteTotals, seconds: number): Recent {
  const fresh = after.requests < before.requests;
  const rate = (of: (totals: RouteTotals) => number) => Math.max(0, of(after) - (fresh ? 0 : of(before))) / seconds;
  const times = after.times.map((each, step) => Math.max(0, each - (fresh ? 0 : before.times[step]!)));
  return {
    requestsPerS: rate((t) => t.requests),
    clientErrorsPerS: rate((t) => t.clientErrors),
    serverErrorsPerS: rate((t) => t.serverErrors),
    medianMs: within(times, 0.5),
    p99Ms: within(times, 0.99),
  };
}

interface Seen {
  atMs: number;
  page: RoutePage;
}

interface Watched {
  history: Sample[];
  /** By route id. A route has no entry until it has been polled twice. */
  recent: Map<string, Recent>;
}

/** Derives current rates from the node's cumulative counters. */
function useRates(page: RoutePage | null): Watched {
  const looks = useRef<Seen[]>([]);
  const [watched, setWatched] = useState<Watched>({ history: [], recent: new Map() });
  useEffect(() => {
    if (page === null) {
      return;
    }
    const now = { atMs: performance.now(), page };
    const last = looks.current.at(-1);
    looks.current = [...looks.current.slice(1 - WINDOW), now];
    if (last === undefined) {
      return;
    }
    const recent = new Map<string, Recent>();
    for (const route of page.items) {
      const first = looks.current.find((each) => each !== now && each.page.items.some((other) => other.id === route.id));
      const before = first?.page.items.find((other) => other.id === route.id);
      if (first !== undefined && before !== undefined) {
        recent.set(route.id, between(before, route, (now.atMs - first.atMs) / 1_000));
      }
    }
    const all = between(last.page.totals, page.totals, (now.atMs - last.atMs) / 1_000);
    const sample = { ...all, running: page.totals.running, atMs: Date.now() };
    setWatched(({ history }) => ({ history: [...history.slice(1 - HISTORY), sample], recent }));
  }, [page]);
  return watched;
}

const perSecond = (n: number) => figure(n) + "/s";
const ms = (n: number) => (n >= 1_000 ? figure(n / 1_000) + " s" : figure(n) + " ms");

/** Lists the gateway's routes with their current stats, and the route tester. */
export function Routes() {
  const list = usePart("");
  const { value: page, problem } = useFollowed(
    "routes " + JSON.stringify(list.part),
    () => api.routes(list.part),
    0,
    EVERY_MS,
  );
  const { history, recent } = useRates(page);
  return (
    <div class="listing">
      <div class="title">
        <h1>Routes</h1>
        {page !== null && <p>{counted(page.total, "route")}, in match order</p>}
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
                <table class="stacks" onKeyDown={walkRows}>
                  <thead>
                    <tr>
                      <Heading list={list} by="id">Route</Heading>
                      <th scope="col">Target</th>
                      <th scope="col" class="number">Requests</th>
                      <th scope="col" class="number">4xx</th>
                      <th scope="col" class="number">5xx</th>
                      <Heading list={list} by="running" number>In flight</Heading>
                      <th scope="col" class="number">Median</th>
                      <th scope="col" class="number">p99</th>
                      <Heading list={list} by="requests" number>Total</Heading>
                      <Heading list={list} by="serverErrors" number>Failed</Heading>
                    </tr>
                  </thead>
                  <tbody>
                    {page.items.map((each) => (
                      <Row key={each.id} route={each} recent={recent.get(each.id)} />
                    ))}
                  </tbody>
                </table>
              </div>
              <Pager page={page} turn={list.turn} />
            </div>
          )}
          <Trial />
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
        <Plot title="Requests" hint="Requests completed by all routes on this node" history={history} value={(s) => s.requestsPerS} format={perSecond} atLeast={1} />
        <Plot title="Errors" hint="Responses with status 500 or higher" history={history} value={(s) => s.serverErrorsPerS} format={perSecond} atLeast={1} />
        <Plot title="Median" hint="Median request latency" history={history} value={(s) => s.medianMs} format={ms} atLeast={1} />
        <Plot title="p99" hint="99th percentile of request latency" history={history} value={(s) => s.p99Ms} format={ms} atLeast={1} />
      </div>
    </>
  );
}

function Row({ route, recent }: { route: Route; recent: Recent | undefined }) {
  const rate = (n: number | undefined) => (n === undefined ? "–" : perSecond(n));
  const time = (n: number | null | undefined) => (n === undefined || n === null ? "–" : ms(n));
  const hides = (n: number | null | undefined) => (n ? "number" : "number nil");
  return (
    <tr>
      <th scope="row" class="name">
        <a data-row class="row" href={linkAs({ find: route.id }, "routes")}>
          <Text value={route.id} />
        </a>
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
      <td class={hides(recent?.clientErrorsPerS)} data-label="4xx">{rate(recent?.clientErrorsPerS)}</td>
      <td class={hides(recent?.serverErrorsPerS) + (recent?.serverErrorsPerS ? " warn" : "")} data-label="5xx">{rate(recent?.serverErrorsPerS)}</td>
      <td class={hides(route.running)} data-label="in flight">{count(route.running)}</td>
      <td class={hides(recent?.medianMs)} data-label="median">{time(recent?.medianMs)}</td>
      <td class={hides(recent?.p99Ms)} data-label="p99">{time(recent?.p99Ms)}</td>
      <td class="number" data-label="total">{count(route.requests)}</td>
      <td class={hides(route.serverErrors)} data-label="failed">{count(route.serverErrors)}</td>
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
