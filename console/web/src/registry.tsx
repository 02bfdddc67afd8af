import { useEffect } from "preact/hooks";
import { useServiceLink } from "./hash-router";
import { api, type Page, type Protection, type Service } from "./api";
import { t } from "./i18n";
import { Changes } from "./registry-changes";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { Instances } from "./instances";
import { useLive } from "./live";
import { ServiceTraffic } from "./map/page";
import { ProtectionBanner, protectedScopes, NoService } from "./banners";
import { SortableHeading, Pager, pageOf, useListControls, type ListControls } from "./paging";
import { Search, onRowKeyDown } from "./search";
import { NacosGroup, spellingOf } from "./service-name";
import { Subscribers } from "./subscribers";
import { Text } from "./text";

export function Registry({ selected }: { selected: string | null }) {
  const { overview, protection, epoch, namespace, needsUser } = useLive();
  const list = useListControls("name");
  const { value: services } = usePolled("services of " + namespace, () => api.services(namespace), epoch);
  useEffect(() => {
    if (selected !== null && innerWidth < 900) {
      scrollTo(0, 0);
    }
  }, [selected]);
  if (overview === null || protection === null || services === null) {
    return null;
  }
  const page = pageOf(services, list.part, (each) => [each.service, ...each.nacosNames], {
    name: (each) => spellingOf(each.service, each.nacosNames).toUpperCase(),
    up: (each) => each.up,
    all: (each) => each.instances,
    away: (each) => each.instances - each.up,
  });
  return (
    <>
      <div class={selected === null ? "title" : "title chosen"}>
        <h1>{t("Registry")}</h1>
        <p>
          {t("{services}, {instances}, {count} up", { services: pluralize(services.length, "service"), instances: pluralize(sum(services, "instances"), "instance"), count: count(sum(services, "up")) })}
        </p>
        <Search label={t("Find a service")} value={list.part.name} onInput={list.find} />
      </div>
      <ProtectionBanner protection={protection} />
      <div class={selected === null ? "split" : "split chosen"}>
        <div class="list">
          {services.length === 0 ? (
            <NoService overview={overview} namespace={namespace} />
          ) : page.found === 0 ? (
            <p class="panel notice">{t("No service has “{name}” in its name.", { name: list.part.name })}</p>
          ) : (
            <Services list={list} page={page} selected={selected} protection={protection} />
          )}
        </div>
        <div class="detail">
          {selected !== null && <Instances key={namespace + "/" + selected} namespace={namespace} service={selected} />}
          {selected !== null && !needsUser && <ServiceTraffic service={selected} />}
          <Subscribers namespace={namespace} service={selected} />
          <Changes service={selected} nacosNames={services.find((each) => each.service === selected)?.nacosNames ?? []} />
        </div>
      </div>
    </>
  );
}

function sum(services: Service[], what: "instances" | "up"): number {
  return services.reduce((total, each) => total + each[what], 0);
}

interface ServicesProps {
  list: ListControls;
  page: Page<Service>;
  selected: string | null;
  protection: Protection;
}

function Services({ list, page, selected, protection }: ServicesProps) {
  const { namespace } = useLive();
  const to = useServiceLink();
  const held = new Set(
    protectedScopes(protection)
      .filter((scope) => scope !== protection.global && scope.namespace === namespace)
      .map((scope) => scope.name),
  );
  return (
    <>
      <div class="panel">
        <table onKeyDown={onRowKeyDown}>
          <thead>
            <tr>
              <SortableHeading list={list} by="name">
                {t("Service")}
              </SortableHeading>
              <SortableHeading list={list} by="up" number>
                {t("Up")}
              </SortableHeading>
              <SortableHeading list={list} by="all" number>
                {t("Total")}
              </SortableHeading>
            </tr>
          </thead>
          <tbody>
            {page.items.map((each) => (
              <tr key={each.service} class={each.service === selected ? "selected" : ""}>
                <th scope="row" class="name">
                  <span aria-hidden="true" class={"status " + (each.up === 0 ? "bad" : each.up < each.instances ? "warn" : "ok")} />
                  <a data-row class="row" href={to(each.service)} aria-current={each.service === selected ? "true" : undefined}>
                    <Text value={spellingOf(each.service, each.nacosNames)} />
                  </a>
                  {held.has(each.service) && <span class="tag warn">{t("protected")}</span>}
                  <NacosGroup nacosNames={each.nacosNames} />
                </th>
                <td class={each.up < each.instances ? "number warn" : "number"}>{count(each.up)}</td>
                <td class="number">{count(each.instances)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager page={page} goToPage={list.goToPage} />
    </>
  );
}
