import { api } from "./api";
import { bytes, count, pluralize } from "./format";
import { ClusterProblems } from "./health";
import { link } from "./hash-router";
import { t, tx } from "./i18n";
import { live, useLive } from "./live";
import { Tile } from "./page-parts";
import { FIRST_PAGE } from "./paging";
import { usePolled } from "./polling";
import { Text } from "./text";
import { transactionApi } from "./transaction-api";

const POLL_INTERVAL_MS = 5_000;

/** The tile for each kind of resource in a namespace's usage, and the page that lists it. */
const TILES: [kind: string, name: string, page: string[]][] = [
  ["services", t("Services"), ["registry"]],
  ["documents", t("count|Documents"), ["documents"]],
  ["routes", t("Gateway routes"), ["routes"]],
  ["topics", t("Topics"), ["topics"]],
  ["consumer-groups", t("Consumer groups"), ["topics", "groups"]],
  ["transactions", t("Open transactions"), ["transactions"]],
  ["jobs", t("Jobs"), ["jobs"]],
  ["znodes", t("Znodes"), ["coordination"]],
  ["redis-bytes", "Redis", ["redis"]],
];

/** The start page of a user who is restricted to namespaces: the selected one, and the problems that affect all. */
export function TeamOverview() {
  const { overview, namespace, defaultVhost, isMonitor } = useLive();
  const { value: own, problem } = usePolled("namespace", () => api.namespace(namespace), 0, POLL_INTERVAL_MS);
  const { value: queues } = usePolled("queue totals", readQueues, 0, POLL_INTERVAL_MS);
  const { value: stalled } = usePolled("stalled", async () => (isMonitor ? null : (await transactionApi.list("held_up", "", "", "")).items), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title">
        <h1>{t("Overview")}</h1>
        <p>{tx("in {namespace}", { namespace: <Text value={namespace} /> })}</p>
      </div>
      {overview !== null && <ClusterProblems problems={overview.health.problems} />}
      {stalled !== null && stalled.length > 0 && (
        <p class="banner bad" role="status">{t("Transactions of this namespace are stalled.")} <a href={link("transactions")}>{t("All transactions")}</a></p>
      )}
      {problem !== "" && <p class="panel notice">{problem}</p>}
      <dl class="tiles panel features">
        {TILES.map(([kind, name, [page = "", ...names]]) => {
          const format = kind.endsWith("-bytes") ? bytes : count;
          const [used, quota] = [own?.usage?.[kind], own?.quotas[kind]];
          return <Tile key={kind} name={name} href={link(page, ...names)} value={used === undefined ? "–" : format(used)} note={quota === undefined ? "" : t("quota: {limit}", { limit: format(quota) })} />;
        })}
        {queues !== null && (
          <>
            <Tile name={t("Queues")} href={link("queues", defaultVhost)} value={count(queues.total)} note={pluralize(queues.totals.consumers, "consumer")} />
            <Tile name={t("Messages")} href={link("queues", defaultVhost)} value={count(queues.totals.ready)} note={t("ready")} />
          </>
        )}
      </dl>
    </>
  );
}

/** A namespace need not have a virtual host. */
async function readQueues() {
  return (await api.vhosts()).some((each) => each.name === live.defaultVhost) ? api.queues(live.defaultVhost, { ...FIRST_PAGE, pageSize: 1 }) : null;
}
