import { useState } from "preact/hooks";
import { link, linkBack } from "./hash-router";
import { api, type Route } from "./api";
import { count, pluralize } from "./format";
import { t, tx } from "./i18n";
import { live, useLive } from "./live";
import { Tabs } from "./page-parts";
import { usePolled } from "./polling";
import { SortableHeading, Pager, useListControls } from "./paging";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";
import { RoutePage } from "./route";
import { RouteEditor } from "./route-editor";
import { RouteHistory } from "./route-history";
import { Breaker, POLL_INTERVAL_MS, Plots, type Recent, ms, perSecond, useRates } from "./route-stats";
import { RouteTester } from "./route-tester";

/** Shows the gateway's routes, their history, or one route. */
export function Routes({ names: [tab = "", id = ""] }: { names: string[] }) {
  useLive();
  if (id !== "") {
    return <RoutePage key={id} id={id} />;
  }
  return (
    <>
      <div class="title">
        <h1>{t("Routes")}</h1>
      </div>
      <Tabs titles={{ "": t("Routes"), history: t("History") }} current={tab} href={(each) => (each === "" ? linkBack("routes") : link("routes", each))} />
      {tab === "history" ? <RouteHistory /> : <List />}
    </>
  );
}

/** Lists the routes with their current stats, and the route tester. */
function List() {
  const [isCreating, setCreating] = useState(false);
  const list = useListControls("");
  const { value: page, problem } = usePolled(
    "routes " + JSON.stringify(list.part),
    () => api.routes(list.part),
    0,
    POLL_INTERVAL_MS,
  );
  const { history, recent } = useRates(page);
  return (
    <div class="listing">
      <div class="title toolbar">
        {page !== null && <p>{t("{routes}, in match order", { routes: pluralize(page.total, "route") })}</p>}
        <Search label={t("Find a route")} value={list.part.name} onInput={list.find} />
        {live.canWrite && <button type="button" onClick={() => setCreating(true)}>{t("New route…")}</button>}
      </div>
      {isCreating && <RouteEditor route={null} close={() => setCreating(false)} />}
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.total === 0 ? (
        <FirstRoute />
      ) : (
        <>
          <Plots history={history} missingNodes={page.missingNodes} />
          {page.found === 0 ? (
            <p class="panel notice list">{t("No route ID, target or predicate matches the search.")}</p>
          ) : (
            <div class="list">
              <div class="panel scroll">
                <table class="stacks" onKeyDown={onRowKeyDown}>
                  <thead>
                    <tr>
                      <SortableHeading list={list} by="id">{t("Route")}</SortableHeading>
                      <th scope="col">{t("Target")}</th>
                      <th scope="col">{t("Breaker")}</th>
                      <th scope="col" class="number">{t("Requests")}</th>
                      <th scope="col" class="number">4xx</th>
                      <th scope="col" class="number">5xx</th>
                      <SortableHeading list={list} by="running" number>{t("In flight")}</SortableHeading>
                      <th scope="col" class="number">{t("Median")}</th>
                      <th scope="col" class="number">p99</th>
                      <SortableHeading list={list} by="requests" number>{t("Total")}</SortableHeading>
                      <SortableHeading list={list} by="serverErrors" number>{t("Failed")}</SortableHeading>
                    </tr>
                  </thead>
                  <tbody>
                    {page.items.map((each) => (
                      <Row key={each.id} route={each} recent={recent.get(each.id)} />
                    ))}
                  </tbody>
                </table>
              </div>
              <Pager page={page} goToPage={list.goToPage} />
            </div>
          )}
          <RouteTester />
        </>
      )}
    </div>
  );
}

function Row({ route, recent }: { route: Route; recent: Recent | undefined }) {
  const rate = (n: number | undefined) => (n === undefined ? "–" : perSecond(n));
  const time = (n: number | null | undefined) => (n === undefined || n === null ? "–" : ms(n));
  const cellClass = (n: number | null | undefined) => (n ? "number" : "number nil");
  return (
    <tr>
      <th scope="row" class="name">
        <a data-row class="row" href={link("routes", "route", route.id)}>
          <Text value={route.id} />
        </a>
        {route.namespace !== "default" && (
          <span class="tag">
            {tx("in {namespace}", { namespace: <Text value={route.namespace} /> })}
          </span>
        )}
        {route.discovered && <span class="tag">{t("discovered")}</span>}
        {route.predicates.map((each) => (
          <small key={each} class="below">
            <Text value={each} />
          </small>
        ))}
      </th>
      <td class="name">
        <Text value={route.uri} />
      </td>
      <td data-label={t("breaker")}><Breaker state={route.breaker} /></td>
      <td class="number" data-label={t("requests")}>{rate(recent?.requestsPerS)}</td>
      <td class={cellClass(recent?.clientErrorsPerS)} data-label="4xx">{rate(recent?.clientErrorsPerS)}</td>
      <td class={cellClass(recent?.serverErrorsPerS) + (recent?.serverErrorsPerS ? " warn" : "")} data-label="5xx">{rate(recent?.serverErrorsPerS)}</td>
      <td class={cellClass(route.running)} data-label={t("in flight")}>{count(route.running)}</td>
      <td class={cellClass(recent?.medianMs)} data-label={t("median")}>{time(recent?.medianMs)}</td>
      <td class={cellClass(recent?.p99Ms)} data-label="p99">{time(recent?.p99Ms)}</td>
      <td class="number" data-label={t("total")}>{count(route.requests)}</td>
      <td class={cellClass(route.serverErrors)} data-label={t("failed")}>{count(route.serverErrors)}</td>
    </tr>
  );
}

function FirstRoute() {
  return (
    <div class="panel notice list">
      <p>{t("No routes yet. Import a Spring Cloud Gateway configuration file unchanged, or create a route:")}</p>
      <pre tabIndex={0}>{"mainstay route import application.yml\nmainstay route create orders lb://orders --when 'Path=/orders/**'"}</pre>
    </div>
  );
}
