/** Gateway routes. */
import { CREATE_ONLY, type Page, type ListQuery, call, listQuery, items, name } from "./call";
import type * as schema from "./schema";

export type RouteTotals = schema.RouteTotals;
export type Route = schema.RouteSummary;
export type RouteExplanation = schema.RouteExplanation;

export type RoutePage = schema.RouteList & Page<Route>;

const ALL_TRAFFIC = "cluster=true&discovered=true";

/** @param revision the revision at which the route was read; undefined if it must not exist */
function changeRoute<T>(method: string, path: string, revision: number | undefined, body?: schema.Route) {
  return revision === undefined ? call<T>(method, `gateway/routes/${path}`, body, CREATE_ONLY) : call<T>(method, `gateway/routes/${path}?ifRevision=${revision}`, body);
}

export const gatewayApi = {
  routes: (query: ListQuery) => call<RoutePage>("GET", `gateway/routes?${ALL_TRAFFIC}&${listQuery(query)}`),
  route: (id: string) => call<schema.RouteDetails>("GET", `gateway/routes/${name(id)}?${ALL_TRAFFIC}`),
  previewRoute: (id: string, body: schema.Route, revision: number | undefined) => changeRoute<schema.RoutePreview>("POST", name(id) + "/preview", revision, body),
  putRoute: (id: string, body: schema.Route, revision: number | undefined) => changeRoute<unknown>("PUT", name(id), revision, body),
  deleteRoute: (id: string, revision: number) => changeRoute<unknown>("DELETE", name(id), revision),
  routeVersions: () => items<schema.RouteVersion>("gateway/versions"),
  routeDiff: (to: number, from: number | undefined, page: number, pageSize: number) =>
    call<Page<schema.RouteDiff>>("GET", `gateway/versions/${to}/diff?page=${page}&pageSize=${pageSize}${from === undefined ? "" : "&from=" + from}`),
  restoreRoutes: (to: number, current: number) => call<unknown>("POST", `gateway/versions/${to}?ifRevision=${current}`),
  explain: (request: { method: string; url: string; headers: Record<string, string>; client: string }) =>
    call<RouteExplanation>("POST", "gateway/explain", request),
};
