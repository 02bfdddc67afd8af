/** Gateway routes. */
import { type Page, type ListQuery, call, listQuery } from "./call";
import type * as schema from "./schema";

export type RouteTotals = schema.RouteTotals;
export type Route = schema.RouteSummary;
export type RouteExplanation = schema.RouteExplanation;

export type RoutePage = schema.RouteList & Page<Route>;

export const gatewayApi = {
  routes: (query: ListQuery) => call<RoutePage>("GET", "gateway/routes?" + listQuery(query)),
  explain: (request: { method: string; url: string; headers: Record<string, string>; client: string }) =>
    call<RouteExplanation>("POST", "gateway/explain", request),
};
