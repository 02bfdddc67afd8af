import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { INSTANCES, useServiceLink } from "./address";
import { api, type Instance } from "./api";
import { ago, bytes, count, counted, duration, mark, moment } from "./format";
import { useFollowed } from "./followed";
import { InstanceActions } from "./instance-actions";
import { live, useLive } from "./live";
import { Heading, Pager, partOf, usePart } from "./pages";
import { Search, walkRows } from "./search";
import { Status } from "./status";
import { Text } from "./text";

const MOST_KEYS = 500;
const MANY = 12;
const LEASES_EVERY_MS = 1_000;

/** Lists a service's instances. Leases change without events, so they are polled every second. */
export function Instances({ namespace, service }: { namespace: string; service: string }) {
  const { epoch, protection } = useLive();
  const { value: instances, gone } = useFollowed(namespace + "/" + service, () => api.instances(namespace, service), epoch, LEASES_EVERY_MS);
  const list = usePart("id", INSTANCES);
  const to = useServiceLink();
  // Rows do not repeat an explanation that the banner already shows.
  const told = new Set([protection?.global, ...(protection?.services ?? [])].map((scope) => scope?.explanation));
  const [open, setOpen] = useState<ReadonlySet<string>>(new Set());
  if (instances === null && !gone) {
    return null;
  }
  const all = gone ? [] : (instances ?? []);
  const page = partOf(all, list.part, textsOf, {
    id: (each) => each.instanceId,
    status: (each) => each.status,
    zone: (each) => each.zone,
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
    <section aria-label={`Instances of ${service}`}>
      <a class="back" href={to()}>
        All services
      </a>
      <div class="title">
        <h2>
          <Text value={service} />
        </h2>
        {!gone && <p>{counted(all.length, "instance")}</p>}
        {(all.length > MANY || list.part.name !== "") && (
          <Search label="Find by ID, address, zone or status" value={list.part.name} onInput={list.find} slash={false} />
        )}
      </div>
      {all.length === 0 ? (
        <p class="panel notice">This service has no instances. It reappears when one registers.</p>
      ) : page.found === 0 ? (
        <p class="panel notice">No instance has “{list.part.name}” in its ID, address, zone or status.</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={walkRows}>
              <thead>
                <tr>
                  <Heading list={list} by="id">
                    Instance
                  </Heading>
                  <Heading list={list} by="status">
                    Status
                  </Heading>
                  <th scope="col">Address</th>
                  <Heading list={list} by="zone">
                    Zone
                  </Heading>
                  <Heading list={list} by="beat" number>
                    Last heartbeat
                  </Heading>
                  <Heading list={list} by="lease" number>
                    Lease remaining
                  </Heading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <Rows
                    key={each.instanceId}
                    namespace={namespace}
                    instance={each}
                    told={told.has(each.held)}
                    open={open.has(each.instanceId)}
                    toggle={() => toggle(each.instanceId)}
                  />
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} turn={list.turn} />
        </>
      )}
    </section>
  );
}

function textsOf({ instanceId, host, ip, zone, status }: Instance): string[] {
  return [instanceId, host, ip, zone, status, status.replaceAll("_", " ")];
}

interface RowsProps {
  namespace: string;
  instance: Instance;
  told: boolean;
  open: boolean;
  toggle: () => void;
}

function Rows({ namespace, instance, told, open, toggle }: RowsProps) {
  const { lastBeatAgeMs, leaseLeftMs, held = "" } = instance;
  return (
    <Fragment>
      <tr class={live.justChanged(instance) ? "fresh" : ""}>
        <th scope="row" class="name">
          <button data-row class="row disclose" type="button" aria-expanded={open} onClick={toggle}>
            <Text value={instance.instanceId} />
          </button>
        </th>
        <td>
          <Status status={instance.status} />
          {instance.override !== "" && <span class="tag">overridden</span>}
        </td>
        <td>
          <Text value={address(instance)} />
        </td>
        <td>{instance.zone === "" ? <span class="faint">none</span> : <Text value={instance.zone} />}</td>
        <td class="number" data-label="last heartbeat">{lastBeatAgeMs === undefined ? "–" : duration(lastBeatAgeMs)}</td>
        <td class="number" data-label="lease remaining">
          {held !== "" && <span class="tag warn">protected</span>}
          {leaseLeftMs === undefined ? "–" : <LeaseLeft leftMs={leaseLeftMs} durationMs={instance.leaseDurationMs} />}
        </td>
      </tr>
      {held !== "" && (open || !told) && (
        <tr class="why">
          <td colSpan={6}>
            <strong>Eviction suspended.</strong> {held}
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
    return <span class="bad">expired {ago(-leftMs)} ago</span>;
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
  const metadata = Object.entries(instance.metadata);
  return (
    <dl class="details">
      <Detail name="Host" value={instance.host || "none"} />
      <Detail name="IP address" value={instance.ip || "none"} />
      <Detail name="Port" value={instance.port === 0 ? "off" : String(instance.port)} />
      <Detail name="TLS port" value={instance.securePort === 0 ? "off" : String(instance.securePort)} />
      <Detail name="Reported status" value={instance.declared === instance.override ? "not reported since the override" : instance.declared} />
      <Detail name="Status override" value={instance.override || "none"} />
      <Detail
        name="Weight"
        value={
          instance.weight === instance.ownWeight
            ? count(instance.weight)
            : `${count(instance.weight)} (overridden; registered with ${count(instance.ownWeight)})`
        }
      />
      <Detail
        name="Lease"
        value={`${mark(instance.leaseDurationMs / 1000)} s, heartbeat every ${mark(instance.leaseIntervalMs / 1000)} s`}
      />
      <Detail name="Heartbeats on this node" value={instance.beats === undefined ? "–" : count(instance.beats)} />
      <Detail name="Registered" value={moment(instance.registeredMs)} />
      <Detail name="Last change" value={moment(instance.changedMs)} />
      <Detail name="Revision" value={count(instance.revision)} />
      <Detail
        name="Metadata"
        value={metadata.length === 0 ? "none" : `${counted(metadata.length, "key")}, ${bytes(sizeOf(metadata))}`}
      />
      {metadata.length > 0 && (
        <div class="wide">
          <table>
            <tbody>
              {metadata.slice(0, MOST_KEYS).map(([key, value]) => (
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
