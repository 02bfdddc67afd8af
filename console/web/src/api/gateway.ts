/** Gateway routes. */
import { type Page, type ListQuery, call, listQuery } from "./call";

/** Request counters since the node started. */
export interface RouteTotals {
  requests: number;
  running: number;
  clientErrors: number;
  serverErrors: number;
  /** A latency histogram with upper bounds of 0.25 ms, 0.5 ms, 1 ms and so on. */
  times: number[];
}

export interface Route extends RouteTotals {
  id: string;
  uri: string;
  order: number;
  predicates: string[];
  filters: string[];
  retries: number;
}

export interface RoutePage extends Page<Route> {
  totals: RouteTotals;
}

/** How the gateway would handle a request. */
export interface RouteExplanation {
  /** Empty if no route matches. */
  route: string;
  /** The status if the gateway responds itself, or 0 if it forwards the request. */
  answer: number;
  target: string;
  longestMs: number;
  /** The components of `longestMs`. */
  longest: string[];
  predicates: string[];
  variables: Record<string, string>;
  filters: { filter: string; changes: string[]; onAnswer: string[] }[];
  passedOver: { route: string; missing: string; predicates: { predicate: string; holds: boolean }[] }[];
}

export const gatewayApi = {
  routes: (query: ListQuery) => call<RoutePage>("GET", "gateway/routes?" + listQuery(query)),
  explain: (request: { method: string; url: string; headers: Record<string, string>; client: string }) =>
    call<RouteExplanation>("POST", "gateway/explain", request),
};
