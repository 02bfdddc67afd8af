/** Services and their instances. */
import { type WriteResult, call, name } from "./call";
import type * as schema from "./schema";

export type Service = schema.Service;
export type Instance = schema.Instance;
export type Scope = schema.ProtectionScope;
export type Protection = schema.Protection;
export type Namespace = schema.Namespace;
export type Subscriber = schema.Subscriber;
export type Subscribers = schema.Subscribers;
export type Change = schema.RegistryChange;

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
