/** The traffic of all protocols: totals, connections and the service map. */
import { type ListQuery, type Page, call, listQuery, name } from "./call";
import type * as schema from "./schema";

export type ClientConnection = schema.ClientConnection;
export type MapVertex = schema.MapVertex;
export type MapEdge = schema.MapEdge;

export const trafficApi = {
  protocols: () => call<schema.Protocols>("GET", "traffic/protocols"),
  /** @param protocol empty for all */
  clientConnections: (protocol: string, query: ListQuery) =>
    call<schema.ClientConnections & Page<ClientConnection>>("GET", `traffic/connections?protocol=${name(protocol)}&search=${name(query.name)}&${listQuery(query)}`),
  serviceMap: (namespace: string, search: string) => call<schema.ServiceMap>("GET", `traffic/map?namespace=${name(namespace)}&name=${name(search)}`),
};
