/** Services and their instances. */
import { type WriteResult, call, name } from "./call";

export interface Service {
  service: string;
  revision: number;
  instances: number;
  up: number;
}

export interface Instance {
  service: string;
  instanceId: string;
  status: string;
  declared: string;
  override: string;
  host: string;
  ip: string;
  port: number;
  securePort: number;
  zone: string;
  /** The effective weight: an operator's override, or else the registered weight. */
  weight: number;
  ownWeight: number;
  metadata: Record<string, string>;
  leaseIntervalMs: number;
  leaseDurationMs: number;
  registeredMs: number;
  changedMs: number;
  revision: number;
  /** Only the node that leads the service's raft group knows the lease. */
  lastBeatAgeMs?: number;
  leaseLeftMs?: number;
  held?: string;
  beats?: number;
}

export interface Scope {
  namespace: string;
  name: string;
  tripped: boolean;
  expected: number;
  missing: number;
  sinceMs: number;
  explanation: string;
}

export interface Protection {
  enabled: boolean;
  global: Scope;
  services: Scope[];
}

export interface Namespace {
  namespace: string;
  services: number;
  instances: number;
}

/** A client that subscribes to a service over the streaming protocol. */
export interface Subscriber {
  who: string;
  service: string;
  zones: string[];
  labels: Record<string, string>;
  revision: number;
  presentRevision: number;
  behindMs: number;
}

export interface Subscribers {
  subscriptions: number;
  behind: number;
  items: Subscriber[];
}

export interface Change {
  kind: "ADDED" | "MODIFIED" | "DELETED";
  sequence: number;
  atMs: number;
  instance: Instance;
}

function instancePath({ service, instanceId }: Instance, namespace: string, suffix = "", value?: string): string {
  const path = `registry/instances/${name(service)}/${name(instanceId)}${suffix}?namespace=${name(namespace)}`;
  return value === undefined ? path : `${path}&value=${name(value)}`;
}

export const registryApi = {
  protection: () => call<Protection>("GET", "registry/protection"),
  protect: (enabled: boolean) => call<WriteResult>("PUT", "registry/protection?enabled=" + enabled),
  releaseProtected: (namespace: string) => call<WriteResult>("POST", "registry/protection/release?namespace=" + name(namespace)),
  setStatus: (namespace: string, instance: Instance, status: string) =>
    call<WriteResult>("PUT", instancePath(instance, namespace, "/status", status)),
  clearStatus: (namespace: string, instance: Instance) => call<WriteResult>("DELETE", instancePath(instance, namespace, "/status")),
  setWeight: (namespace: string, instance: Instance, weight: string) =>
    call<WriteResult>("PUT", instancePath(instance, namespace, "/weight", weight)),
  clearWeight: (namespace: string, instance: Instance) => call<WriteResult>("DELETE", instancePath(instance, namespace, "/weight")),
  removeInstance: (namespace: string, instance: Instance) => call<WriteResult>("DELETE", instancePath(instance, namespace)),
  namespaces: async () => (await call<{ items: Namespace[] }>("GET", "registry/namespaces")).items,
  services: async (namespace: string) =>
    (await call<{ items: Service[] }>("GET", "registry/services?namespace=" + name(namespace))).items,
  instances: async (namespace: string, service: string) =>
    (await call<{ items: Instance[] }>("GET", `registry/services/${name(service)}?namespace=${name(namespace)}`)).items,
  subscribers: (namespace: string, service: string, limit: number) =>
    call<Subscribers>("GET", `registry/subscribers?namespace=${name(namespace)}&service=${name(service)}&limit=${limit}`),
  events: (namespace: string) => new EventSource("api/v1/registry/events?namespace=" + name(namespace)),
};
