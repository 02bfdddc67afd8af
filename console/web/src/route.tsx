import { useMemo, useState } from "preact/hooks";
import { api } from "./api";
import type { RouteDetails } from "./api/schema";
import { Dialog, namespaceScope } from "./dialog";
import { count, elapsed } from "./format";
import { linkBack } from "./hash-router";
import { t } from "./i18n";
import { live } from "./live";
import { Facts, ResourceHeading } from "./page-parts";
import { useScrollToTop } from "./paging";
import { usePolled } from "./polling";
import { RouteEditor } from "./route-editor";
import { Breaker, POLL_INTERVAL_MS, Plots, ms, useRates } from "./route-stats";
import { formatClauses, formatPairs } from "./route-text";
import { Payload, Text, plainText } from "./text";

const MAX_SHOWN_CHARACTERS = 64 << 10;

/** Shows one route with its traffic on all nodes. */
export function RoutePage({ id }: { id: string }) {
  useScrollToTop();
  const { value: route, notFound, problem } = usePolled("route " + id, () => api.route(id), 0, POLL_INTERVAL_MS);
  const { history } = useRates(useMemo(() => route && { totals: route, items: [], missingNodes: route.missingNodes }, [route]));
  // A dialog keeps the route as it was when it opened, so that a concurrent change is a conflict.
  const [edited, setEdited] = useState<RouteDetails | null>(null);
  const [deleted, setDeleted] = useState<RouteDetails | null>(null);
  return (
    <>
      <ResourceHeading name={id} up={linkBack("routes")} upLabel={t("All routes")}>
        {route !== null && !notFound && !route.discovered && live.canWrite && (
          <>
            <button type="button" onClick={() => setEdited(route)}>{t("Edit…")}</button>
            <button type="button" class="danger" onClick={() => setDeleted(route)}>{t("Delete…")}</button>
          </>
        )}
      </ResourceHeading>
      {(notFound || problem !== "") && <p class="panel notice">{problem || t("This route does not exist.")}</p>}
      {route !== null && !notFound && (
        <>
          <Facts
            tiles
            values={{
              [t("Requests")]: count(route.requests),
              [t("In flight")]: count(route.running),
              "4xx": count(route.clientErrors),
              "5xx": count(route.serverErrors),
              [t("Retries")]: count(route.retries),
              [t("p99 since start")]: route.requests === 0 ? "–" : ms(route.p99Ms),
              [t("Circuit breaker")]: <Breaker state={route.breaker} />,
            }}
          />
          <Plots history={history} missingNodes={route.missingNodes} />
          <Definition route={route} />
        </>
      )}
      {edited !== null && <RouteEditor route={edited} close={() => setEdited(null)} />}
      {deleted !== null && (
        <Dialog
          title={t("Delete route {id}", { id: plainText(id) })}
          action={t("Delete")}
          scope={namespaceScope(deleted.namespace)}
          danger
          close={() => setDeleted(null)}
          run={async () => {
            await api.deleteRoute(id, deleted.revision);
            location.hash = linkBack("routes");
          }}
        >
          <p>{t("Its requests will go to the next matching route, or get 404. Requests in flight complete.")}</p>
        </Dialog>
      )}
    </>
  );
}

function Definition({ route }: { route: RouteDetails }) {
  const limit = (limitMs: number) => (limitMs > 0 && Number.isSafeInteger(limitMs) ? elapsed(limitMs) : t("unlimited"));
  const parts = { [t("Predicates")]: formatClauses(route.predicateClauses), [t("Filters")]: formatClauses(route.filterClauses), [t("Metadata")]: formatPairs(route.metadata) };
  return (
    <section aria-label={t("Definition")}>
      <h2>{t("Definition")}{route.discovered && <small>{t("created by the discovery locator")}</small>}</h2>
      <Facts
        values={{
          [t("Target")]: <Text value={route.uri} />,
          [t("Order")]: route.order,
          [t("Connect timeout")]: limit(route.connectTimeoutMs),
          [t("Response timeout")]: limit(route.responseTimeoutMs),
          [t("Worst-case duration")]: <span title={route.longest.join("\n")}>{limit(route.longestMs)}</span>,
        }}
      />
      <div class="pairs clauses">
        {Object.entries(parts).map(([title, text]) => (
          <div key={title}>
            <h3>{title}</h3>
            {text === "" ? <p class="faint">{t("none")}</p> : <Payload value={text} max={MAX_SHOWN_CHARACTERS} />}
          </div>
        ))}
      </div>
    </section>
  );
}
