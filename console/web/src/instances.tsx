import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { INSTANCE_PARAM_PREFIX, useServiceLink } from "./hash-router";
import { api, type Instance } from "./api";
import { ago, bytes, count, dateTime, duration, mark, pluralize } from "./format";
import { t } from "./i18n";
import { usePolled } from "./polling";
import { InstanceActions, NACOS_WEIGHT_SCALE, weightsOf } from "./instance-actions";
import { live, useLive } from "./live";
import { SortableHeading, Pager, pageOf, useListControls } from "./paging";
import { Search, onRowKeyDown } from "./search";
import { NacosGroup, spellingOf } from "./service-name";
import { Status, statusLabel } from "./status";
import { Text } from "./text";

const MAX_KEYS = 500;
const SEARCH_THRESHOLD = 12;
const LEASE_POLL_INTERVAL_MS = 1_000;

/** Lists a service's instances. Leases change without events, so they are polled every second. */
export function Instances({ namespace, service }: { namespace: string; service: string }) {
  const { epoch, protection } = useLive();
  const { value: instances, notFound } = usePolled(namespace + "/" + service, () => api.instances(namespace, service), epoch, LEASE_POLL_INTERVAL_MS);
  const list = useListControls("id", INSTANCE_PARAM_PREFIX);
  const to = useServiceLink();
  // Rows do not repeat an explanation that the banner already shows.
  const explained = new Set([protection?.global, ...(protection?.services ?? [])].map((scope) => scope?.explanation));
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set());
  if (instances === null && !notFound) {
    return null;
  }
  const all = notFound ? [] : (instances ?? []);
  const nacosNames = all.flatMap((each) => each.nacos?.service ?? []);
  const isNacos = nacosNames.length > 0;
  const page = pageOf(all, list.part, textsOf, {
    id: (each) => each.instanceId,
    status: (each) => each.status,
    zone: (each) => (isNacos ? (each.nacos?.cluster ?? "") : each.zone),
    weight: nacosWeightOf,
    beat: (each) => each.lastBeatAgeMs ?? 0,
    lease: (each) => each.leaseLeftMs ?? 0,
  });
  const toggle = (id: string) => {
    const next = new Set(open);
    if (!next.delete(id)) {
      next.add(id);
    }
    setOpen(next);
  };
  return (
    <section aria-label={t("Instances of {service}", { service })}>
      <a class="back" href={to()}>
        {t("All services")}
      </a>
      <div class="title">
        <h2>
          <Text value={spellingOf(service, nacosNames)} />
          <NacosGroup nacosNames={nacosNames} />
        </h2>
        {!notFound && <p>{pluralize(all.length, "instance")}</p>}
        {(all.length > SEARCH_THRESHOLD || list.part.name !== "") && (
          <Search label={t("Find by ID, address, zone or status")} value={list.part.name} onInput={list.find} slash={false} />
        )}
      </div>
      {all.length === 0 ? (
        <p class="panel notice">{t("This service has no instances. It reappears when one registers.")}</p>
      ) : page.found === 0 ? (
        <p class="panel notice">{t("No instance has “{name}” in its ID, address, zone or status.", { name: list.part.name })}</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="id">
                    {t("Instance")}
                  </SortableHeading>
                  <SortableHeading list={list} by="status">
                    {t("Status")}
                  </SortableHeading>
                  {!isNacos && <th scope="col">{t("Address")}</th>}
                  <SortableHeading list={list} by="zone">{isNacos ? t("Cluster") : t("Zone")}</SortableHeading>
                  {isNacos && <SortableHeading list={list} by="weight" number>{t("Weight")}</SortableHeading>}
                  <SortableHeading list={list} by="beat" number>
                    {t("Last heartbeat")}
                  </SortableHeading>
                  <SortableHeading list={list} by="lease" number>
                    {t("Lease remaining")}
                  </SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Rows
                    key={each.instanceId}
                    namespace={namespace}
                    instance={each}
                    isNacos={isNacos}
                    explained={explained.has(each.held)}
                    open={open.has(each.instanceId)}
                    toggle={() => toggle(each.instanceId)}
                  />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
        </>
      )}
    </section>
  );
}

function nacosWeightOf({ nacos, weight }: Instance): number {
  return nacos?.weight ?? weight / NACOS_WEIGHT_SCALE;
}

function textsOf({ instanceId, host, ip, zone, status, nacos }: Instance): string[] {
  return [instanceId, host, ip, zone, nacos?.cluster ?? "", status, status.replaceAll("_", " "), statusLabel(status)];
}

interface RowsProps {
  namespace: string;
  instance: Instance;
  /** Whether the table has the columns of a Nacos service. */
  isNacos: boolean;
  explained: boolean;
  open: boolean;
  toggle: () => void;
}

function Rows({ namespace, instance, isNacos, explained, open, toggle }: RowsProps) {
  const { lastBeatAgeMs, leaseLeftMs, held = "" } = instance;
  const zone = isNacos ? (instance.nacos?.cluster ?? "") : instance.zone;
  return (
    <Fragment>
      <tr class={live.justChanged(instance) ? "fresh" : ""}>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>
            <Text value={instance.nacos ? address(instance) : instance.instanceId} />
          </button>
        </th>
        <td>
          <Status status={instance.status} />
          {instance.override !== "" && <span class="tag">{t("overridden")}</span>}
        </td>
        {!isNacos && <td><Text value={address(instance)} /></td>}
        <td>{zone === "" ? <span class="faint">{t("none")}</span> : <Text value={zone} />}</td>
        {isNacos && <td class="number" data-label={t("weight")}>{nacosWeightOf(instance)}</td>}
        <td class="number" data-label={t("last heartbeat")}>{lastBeatAgeMs === undefined ? "–" : duration(lastBeatAgeMs)}</td>
        <td class="number" data-label={t("lease remaining")}>
          {held !== "" && <span class="tag warn">{t("protected")}</span>}
          {leaseLeftMs === undefined ? "–" : <LeaseLeft leftMs={leaseLeftMs} durationMs={instance.leaseDurationMs} />}
        </td>
      </tr>
      {held !== "" && (open || !explained) && (
        <tr class="why">
          <td colSpan={6}>
            <strong>{t("Eviction suspended.")}</strong> {held}
          </td>
        </tr>
      )}
      {open && (
        <tr class="more-of">
          <td colSpan={6}>
            <InstanceActions namespace={namespace} instance={instance} />
            <Details instance={instance} />
          </td>
        </tr>
      )}
    </Fragment>
  );
}

function address(instance: Instance): string {
  const host = instance.ip || instance.host;
  const port = instance.port || instance.securePort;
  return port === 0 ? host : `${host}:${port}`;
}

function LeaseLeft({ leftMs, durationMs }: { leftMs: number; durationMs: number }) {
  if (leftMs < 0) {
    return <span class="bad">{t("expired {duration} ago", { duration: ago(-leftMs) })}</span>;
  }
  return (
    <span class="lease">
      <span class="gauge" aria-hidden="true">
        <span style={{ width: `${Math.min(100, (100 * leftMs) / durationMs)}%` }} />
      </span>
      {duration(leftMs)}
    </span>
  );
}

function Details({ instance }: { instance: Instance }) {
  const { weight, ownWeight } = weightsOf(instance);
  const metadata = Object.entries(instance.metadata);
  return (
    <dl class="details">
      {instance.nacos && <Detail name="ID" value={instance.instanceId} />}
      <Detail name={t("Host")} value={instance.host || t("none")} />
      <Detail name={t("IP address")} value={instance.ip || t("none")} />
      <Detail name={t("Port")} value={instance.port === 0 ? t("off") : String(instance.port)} />
      <Detail name={t("TLS port")} value={instance.securePort === 0 ? t("off") : String(instance.securePort)} />
      <Detail name={t("Reported status")} value={instance.declared === instance.override ? t("not reported since the override") : instance.declared} />
      <Detail name={t("Status override")} value={instance.override || t("none")} />
      <Detail name={t("Weight")} value={instance.weight === instance.ownWeight ? String(weight) : t("{weight} (overridden; registered with {ownWeight})", { weight, ownWeight })} />
      {instance.nacos && <Detail name={t("Nacos service")} value={instance.nacos.service} />}
      {instance.zone !== "" && <Detail name={t("Zone")} value={instance.zone} />}
      <Detail
        name={t("Lease")}
        value={instance.leaseDurationMs === 0 ? t("None (persistent)") : t("{lease} s, heartbeat every {interval} s", { lease: mark(instance.leaseDurationMs / 1000), interval: mark(instance.leaseIntervalMs / 1000) })}
      />
      <Detail name={t("Heartbeats on this node")} value={instance.beats === undefined ? "–" : count(instance.beats)} />
      <Detail name={t("Registered")} value={dateTime(instance.registeredMs)} />
      <Detail name={t("Last change")} value={dateTime(instance.changedMs)} />
      <Detail name={t("Revision")} value={count(instance.revision)} />
      <Detail
        name={t("Metadata")}
        value={metadata.length === 0 ? t("none") : `${pluralize(metadata.length, "key")}, ${bytes(sizeOf(metadata))}`}
      />
      {metadata.length > 0 && (
        <div class="wide">
          <table>
            <tbody>
              {metadata.slice(0, MAX_KEYS).map(([key, value]) => (
                <tr key={key}>
                  <th scope="row">
                    <Text value={key} />
                  </th>
                  <td>
                    <Text value={value} max={1_000} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </dl>
  );
}

function sizeOf(entries: [string, string][]): number {
  return new TextEncoder().encode(entries.flat().join("")).length;
}

function Detail({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <Text value={value} />
      </dd>
    </div>
  );
}
