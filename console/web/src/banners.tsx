import { useState } from "preact/hooks";
import { api, type Overview, type Protection, type Scope } from "./api";
import { Dialog } from "./dialog";
import { ago, count, pluralize, dateTime, timeOfDay } from "./format";
import { live, useLive, type Live } from "./live";
import { Text } from "./text";
import { linkWithParams } from "./hash-router";

/** Builds the property that points a Spring application at this node. */
export function eurekaProperty(overview: Overview, namespace = "default"): string {
  const address = overview.addresses.eureka ?? "http://localhost:8761";
  const eureka = new URL(address);
  // The node may be bound to a wildcard address. The console's own host name is known to work.
  const prefix = namespace === "default" ? "" : "/ns/" + encodeURIComponent(namespace);
  return `eureka.client.service-url.defaultZone=${eureka.protocol}//${location.hostname}:${eureka.port}${prefix}/eureka`;
}

/** The empty state of the registry: its last change, if known, and how to register a service. */
export function NoService({ overview, namespace }: { overview: Overview; namespace: string }) {
  const { events } = useLive();
  const last = events.find((each) => each.kind === "REGISTRY");
  const hadServices = last !== undefined || overview.registry.changes > 0;
  return (
    <div class="panel notice">
      {hadServices ? (
        <p>
          No services are currently registered.{" "}
          {last !== undefined && (
            <>
              The last change was at {dateTime(last.atMs)}: <Text value={last.text} />.
            </>
          )}{" "}
          Running applications register again automatically. For a new Spring application with the Eureka client, add
          this property:
        </p>
      ) : (
        <p>No services are registered. Add this property to a Spring application with the Eureka client and start it:</p>
      )}
      <pre tabIndex={0}>{eurekaProperty(overview, namespace)}</pre>
      <p>It will appear here automatically.</p>
    </div>
  );
}

export function ConnectionLost({ live }: { live: Live }) {
  if (live.connection !== "lost") {
    return null;
  }
  return (
    <div class="banner bad" role="alert">
      <strong>Connection lost.</strong>{" "}
      {live.lastSeenMs === 0
        ? "The node is not responding."
        : `The node was last seen at ${timeOfDay(live.lastSeenMs)}, ${ago(Date.now() - live.lastSeenMs)} ago. The data shown is from that time.`}{" "}
      Retrying every second.
    </div>
  );
}

/** Returns the scopes whose evictions are suspended, the global scope first. */
export function protectedScopes({ enabled, global, services }: Protection): Scope[] {
  return enabled ? [global, ...services].filter((scope) => scope.tripped) : [];
}

/** The registry's banner, shown while evictions are suspended or eviction protection is off. */
export function ProtectionBanner({ protection }: { protection: Protection }) {
  if (protection.enabled && protectedScopes(protection).length === 0) {
    return null;
  }
  return (
    <div class="banner warn" role="status">
      {protection.enabled ? <SuspendedEvictions protection={protection} /> : <ProtectionOff />}
    </div>
  );
}

export function ProtectionOff() {
  const [openDialog, setOpenDialog] = useState(false);
  return (
    <>
      <p>
        <strong>Eviction protection is off.</strong> Instances are evicted when their leases expire, even if many expire
        at once.
      </p>
      {live.canWrite ? (
        <div class="buttons">
          <button type="button" onClick={() => setOpenDialog(true)}>
            Turn on…
          </button>
        </div>
      ) : (
        <p class="faint">An operator can turn it on.</p>
      )}
      {openDialog && (
        <Dialog
          title="Turn on eviction protection"
          action="Turn on"
          close={() => setOpenDialog(false)}
          run={async () => {
            await api.protect(true);
          }}
        >
          <p>When many instances miss their heartbeats at once, they stay registered until it is clear whether they are down.</p>
        </Dialog>
      )}
    </>
  );
}

/** Summarizes all suspended evictions in one line. The services and the reason are collapsed. */
export function SuspendedEvictions({ protection }: { protection: Protection }) {
  const [openDialog, setOpenDialog] = useState(false);
  const held = protectedScopes(protection);
  const services = held.filter((scope) => scope !== protection.global);
  const ofServices = services.reduce((sum, scope) => sum + scope.missing, 0);
  const missing = protection.global.tripped ? Math.max(protection.global.missing, ofServices) : ofServices;
  const sinceMs = Math.min(...held.map((scope) => scope.sinceMs));
  // The global scope also counts instances of services that are not protected individually.
  const all = ofServices === missing;
  const only = all && services.length === 1 ? services[0] : undefined;
  return (
    <>
      <p>
        <strong>{pluralize(missing, "instance")} stopped sending heartbeats at once</strong>
        {only !== undefined ? (
          <>
            , all in <Text value={only.name} />
            {only.namespace !== "default" && <> in {only.namespace}</>}
          </>
        ) : (
          all && services.length > 1 && `, in ${pluralize(services.length, "service")}`
        )}
        . Evictions have been suspended since {timeOfDay(sinceMs)}, because the cause may be a network failure.
      </p>
      <p>
        If the network has failed, repair it: the instances recover with their next heartbeat. If they are permanently
        down, evict them.
      </p>
      <details>
        <summary>{services.length > 1 ? "Affected services and reason" : "Reason"}</summary>
        {/* The same rule applies to the other scopes, so one explanation is enough. */}
        <p>{held[0]!.explanation}</p>
        {services.length > 0 && (
          <div class="panel scroll held">
            <table>
              <thead>
                <tr>
                  <th scope="col">Service</th>
                  <th scope="col" class="number">
                    Missing
                  </th>
                  <th scope="col">Since</th>
                </tr>
              </thead>
              <tbody>
                {services.map((scope) => (
                  <tr key={scope.namespace + "/" + scope.name}>
                    <th scope="row" class="name">
                      <a href={serviceLink(scope.namespace, scope.name)}>
                        <Text value={scope.name} />
                      </a>
                      {scope.namespace !== "default" && <span class="tag">{scope.namespace}</span>}
                    </th>
                    <td class="number">
                      {count(scope.missing)} of {count(scope.expected)}
                    </td>
                    <td>{timeOfDay(scope.sinceMs)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
      </details>
      {live.canWrite && (
        <div class="buttons">
          <button type="button" class="danger" onClick={() => setOpenDialog(true)}>
            Evict instances…
          </button>
        </div>
      )}
      {openDialog && (
        <Dialog
          title="Evict missing instances"
          action="Evict"
          danger
          close={() => setOpenDialog(false)}
          run={async () => {
            for (const namespace of protection.global.tripped ? live.namespaces : new Set(services.map((scope) => scope.namespace))) {
              await api.releaseProtected(namespace);
            }
          }}
        >
          <p>
            {pluralize(missing, "instance")} without heartbeats will be evicted
            {services.length > 0 && <> from {services.length === 1 ? <Text value={services[0]!.name} /> : pluralize(services.length, "service")}</>}.
            Clients stop calling them. An instance that is still running registers again with its next heartbeat.
          </p>
        </Dialog>
      )}
    </>
  );
}

/** Links to a service in the given namespace, regardless of the selected one. */
export function serviceLink(namespace: string, service: string): string {
  return linkWithParams({ namespace }, "registry", service);
}
