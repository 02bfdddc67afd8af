/** The console's admin API client. */
import { nodeApi } from "./api/node";
import { registryApi } from "./api/registry";
import { trafficApi } from "./api/traffic";
import { usersApi } from "./api/users";
import { messagingApi } from "./api/messaging";
import { connectionsApi } from "./api/connections";
import { gatewayApi } from "./api/gateway";
import { coordinationApi } from "./api/coordination";

export { ApiError, call, items } from "./api/call";
export { hasChanged } from "./api/errors";
export type { Fields, Page, ListQuery } from "./api/call";
export * from "./api/node";
export * from "./api/registry";
export * from "./api/traffic";
export * from "./api/users";
export * from "./api/messaging";
export * from "./api/connections";
export * from "./api/gateway";
export * from "./api/coordination";

export const api = {
  ...nodeApi,
  ...registryApi,
  ...trafficApi,
  ...usersApi,
  ...messagingApi,
  ...connectionsApi,
  ...gatewayApi,
  ...coordinationApi,
};
