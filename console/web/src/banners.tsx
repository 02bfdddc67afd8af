import { useState } from "preact/hooks";
import { api, type Overview, type Protection, type Scope, hasChanged } from "./api";
import { Dialog } from "./dialog";
import { ago, count, dateTime, pluralize, timeOfDay } from "./format";
import { reportFromNode, t, tx } from "./i18n";
import { live, useLive, type Live } from "./live";
import { hasStaleData } from "./polling";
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
          {t("No services are currently registered.")}{" "}
          {last !== undefined && (
            <>
              {tx("The last change was at {time}: {text}.", { time: dateTime(last.atMs), text: <Text value={reportFromNode(last.text)} /> })}
            </>
          )}{" "}
          {t("Running applications register again automatically. For a new Spring application with the Eureka client, add this property:")}
        </p>
      ) : (
        <p>{t("No services are registered. Add this property to a Spring application with the Eureka client and start it:")}</p>
      )}
      <pre tabIndex={0}>{eurekaProperty(overview, namespace)}</pre>
      <p>{t("It will appear here automatically.")}</p>
    </div>
  );
}

/** Warns on every page that its data may be stale. */
export function StaleData({ live }: { live: Live }) {
  if (live.connection !== "lost") {
    return live.overview?.health.problems.some((each) => each.code === "no-majority") ? (
      <p class="banner bad" role="alert">{t("This node has no quorum, so the data shown may be out of date. Use another node.")}</p>
    ) : live.connection === "live" && hasStaleData() ? (
      <p class="banner warn" role="alert">{t("The node did not respond to a request of this page, so the data shown may be out of date. Retrying.")}</p>
    ) : null;
  }
  return (
    <div class="banner bad" role="alert">
      <strong>{t("Connection lost.")}</strong>{" "}
      {live.lastSeenMs === 0
        ? t("The node is not responding.")
        : t("The node was last seen at {time}, {duration} ago. The data shown is from that time.", { time: timeOfDay(live.lastSeenMs), duration: ago(Date.now() - live.lastSeenMs) })}{" "}
      {t("Retrying every second.")}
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
        <strong>{t("Eviction protection is off.")}</strong> {t("Instances are evicted when their leases expire, even if many expire at once.")}
      </p>
      {live.canWrite ? (
        <div class="buttons">
          <button type="button" onClick={() => setOpenDialog(true)}>
            {t("Turn on…")}
          </button>
        </div>
      ) : (
        <p class="faint">{t("An operator can turn it on.")}</p>
      )}
      {openDialog && (
        <Dialog
          title={t("Turn on eviction protection")}
          scope=""
          action={t("Turn on")}
          close={() => setOpenDialog(false)}
          run={async () => {
            await api.protect(true);
          }}
        >
          <p>{t("When many instances miss their heartbeats at once, they stay registered until it is clear whether they are down.")}</p>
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
  const instances = pluralize(missing, "instance");
  const only = all && services.length === 1 ? services[0] : undefined;
  return (
    <>
      <p>
        <strong>
          {only !== undefined
            ? tx("{instances} stopped sending heartbeats at once, all in {service}.", { instances, service: <Text value={only.namespace === "default" ? only.name : t("{service} in {namespace}", { service: only.name, namespace: only.namespace })} /> })
            : all && services.length > 1
              ? t("{instances} stopped sending heartbeats at once, in {services}.", { instances, services: pluralize(services.length, "service") })
              : t("{instances} stopped sending heartbeats at once.", { instances })}
        </strong>{" "}
        {t("Evictions have been suspended since {time}, because the cause may be a network failure.", { time: timeOfDay(sinceMs) })}
      </p>
      <p>
        {t("If the network has failed, repair it: the instances recover with their next heartbeat. If they are permanently down, evict them.")}
      </p>
      <details>
        <summary>{services.length > 1 ? t("Affected services and reason") : t("Reason")}</summary>
        {/* The same rule applies to the other scopes, so one explanation is enough. */}
        <p>{held[0]!.explanation}</p>
        {services.length > 0 && (
          <div class="panel scroll held">
            <table>
              <thead>
                <tr>
                  <th scope="col">{t("Service")}</th>
                  <th scope="col" class="number">
                    {t("Missing")}
                  </th>
                  <th scope="col">{t("Since")}</th>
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
                      {t("{count} of {total}", { count: count(scope.missing), total: count(scope.expected) })}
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
            {t("Evict instances…")}
          </button>
        </div>
      )}
      {openDialog && (
        <Dialog
          title={t("Evict missing instances")}
          action={t("Evict")}
          danger
          scope=""
          close={() => setOpenDialog(false)}
          run={async () => {
            for (const namespace of protection.global.tripped ? live.namespaces : new Set(services.map((scope) => scope.namespace))) {
              await hasChanged(api.releaseProtected(namespace));
            }
          }}
        >
          <p>
            {services.length === 0
              ? t("{instances} without heartbeats will be evicted.", { instances })
              : tx("{instances} without heartbeats will be evicted from {services}.", { instances, services: services.length === 1 ? <Text value={services[0]!.name} /> : pluralize(services.length, "service") })}{" "}
            {t("Clients stop calling them. An instance that is still running registers again with its next heartbeat.")}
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
