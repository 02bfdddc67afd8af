import { useEffect } from "preact/hooks";
import { linkAs, usePlace, useServiceLink } from "./address";
import { api, type Page, type Protection, type Service } from "./api";
import { Changes } from "./changes";
import { count, counted } from "./format";
import { useFollowed } from "./followed";
import { Instances } from "./instances";
import { live, useLive } from "./live";
import { Held, heldScopes, NoService } from "./notices";
import { Heading, Pager, partOf, usePart, type PartOf } from "./pages";
import { Search, walkRows } from "./search";
import { Subscribers } from "./subscribers";
import { plain, Text } from "./text";

export function Registry({ selected }: { selected: string | null }) {
  const { overview, protection, epoch, namespace } = useLive();
  const asked = usePlace().shown.get("namespace");
  const list = usePart("name");
  const { value: services } = useFollowed("services of " + namespace, () => api.services(namespace), epoch);
  useEffect(() => live.choose(asked ?? live.home), [asked]);
  useEffect(() => {
    if (selected !== null && innerWidth < 900) {
      scrollTo(0, 0);
    }
  }, [selected]);
  if (overview === null || protection === null || services === null) {
    return null;
  }
  const page = partOf(services, list.part, (each) => [each.service], {
    name: (each) => each.service,
    up: (each) => each.up,
    all: (each) => each.instances,
    away: (each) => each.instances - each.up,
  });
  return (
    <>
      <div class={selected === null ? "title" : "title chosen"}>
        <h1>Registry</h1>
        <p>
          {counted(services.length, "service")}, {counted(sum(services, "instances"), "instance")},{" "}
          {count(sum(services, "up"))} up
        </p>
        <Namespaces />
        <Search label="Find a service" value={list.part.name} onInput={list.find} />
      </div>
      <Held protection={protection} />
      <div class={selected === null ? "split" : "split chosen"}>
        <div class="list">
          {services.length === 0 ? (
            <NoService overview={overview} namespace={namespace} />
          ) : page.found === 0 ? (
            <p class="panel notice">No service has “{list.part.name}” in its name.</p>
          ) : (
            <Services list={list} page={page} selected={selected} protection={protection} />
          )}
        </div>
        <div class="detail">
          {selected !== null && <Instances key={namespace + "/" + selected} namespace={namespace} service={selected} />}
          <Subscribers namespace={namespace} service={selected} />
          <Changes service={selected} />
        </div>
      </div>
    </>
  );
}

function sum(services: Service[], what: "instances" | "up"): number {
  return services.reduce((total, each) => total + each[what], 0);
}

/**
 * The namespace selector, shown only if there are several. Clients choose the names, so they are
 * rendered as plain text.
 */
function Namespaces() {
  const { namespace, namespaces } = useLive();
  if (namespaces.length < 2) {
    return null;
  }
  return (
    <label class="namespace">
      Namespace{" "}
      <select
        value={namespace}
        onChange={(event) => {
          const chosen = event.currentTarget.value;
          location.hash = linkAs({ namespace: chosen === live.home ? "" : chosen }, "registry");
        }}
      >
        {namespaces.map((each) => (
          <option key={each} value={each}>
            {plain(each)}
          </option>
        ))}
      </select>
    </label>
  );
}

interface ServicesProps {
  list: PartOf;
  page: Page<Service>;
  selected: string | null;
  protection: Protection;
}

function Services({ list, page, selected, protection }: ServicesProps) {
  const { namespace } = useLive();
  const to = useServiceLink();
  const held = new Set(
    heldScopes(protection)
      .filter((scope) => scope !== protection.global && scope.namespace === namespace)
      .map((scope) => scope.name),
  );
  return (
    <>
      <div class="panel">
        <table onKeyDown={walkRows}>
          <thead>
            <tr>
              <Heading list={list} by="name">
                Service
              </Heading>
              <Heading list={list} by="up" number>
                Up
              </Heading>
              <Heading list={list} by="all" number>
                Total
              </Heading>
            </tr>
          </thead>
          <tbody>
            {page.items.map((each) => (
              <tr key={each.service} class={each.service === selected ? "selected" : ""}>
                <th scope="row" class="name">
                  <a data-row class="row" href={to(each.service)} aria-current={each.service === selected ? "true" : undefined}>
                    <Text value={each.service} />
                  </a>
                  {held.has(each.service) && <span class="tag warn">protected</span>}
                </th>
                <td class={each.up < each.instances ? "number warn" : "number"}>{count(each.up)}</td>
                <td class="number">{count(each.instances)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager page={page} turn={list.turn} />
    </>
  );
}
