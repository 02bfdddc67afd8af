import type { Overview } from "./api";
import { bytes } from "./format";
import { t } from "./i18n";

const TITLES: Record<string, string> = {
  instances: t("Service instances"),
  documents: t("count|Documents"),
  history: t("Document history"),
  keys: t("Redis keys"),
  znodes: t("Znodes"),
  locks: t("Locks, counters and Bloom filters"),
  queues: t("Queues, exchanges and bindings"),
  topics: t("Topics and partitions"),
  producers: t("Kafka producers"),
  access: t("Users, ACLs and quotas"),
  routes: t("Gateway routes"),
  mqtt: t("MQTT sessions and retained messages"),
  kv: t("etcd and Consul keys"),
  kvHistory: t("Past revisions of etcd and Consul keys"),
  transactions: t("Open transactions"),
  endedTransactions: t("Finished transactions"),
  rowLocks: t("Row locks"),
};

type Memory = Overview["memory"];

/** Shows which stores, buffers and caches use the memory. */
export function MemoryUse({ memory }: { memory: Memory }) {
  const { state, stores, buffers, direct, pools } = memory;
  return (
    <>
      <UseTable title={t("Stored state")} column={t("Store")} totals={{ [t("heap")]: state }} rows={stores} />
      <UseTable
        title={t("Buffers and caches")}
        column={t("Pool")}
        totals={{ [t("heap")]: buffers, [t("direct memory")]: direct }}
        rows={pools}
      />
    </>
  );
}

/** Opens once half of a total is used. */
function UseTable({
  title,
  column,
  totals,
  rows,
}: {
  title: string;
  column: string;
  totals: Memory["stores"];
  rows: Memory["stores"];
}) {
  return (
    <details class="groups" open={Object.values(totals).some((total) => 2 * total.usedBytes > total.limitBytes)}>
      <summary>
        <h2>
          {title}
          <small>
            {Object.entries(totals)
              .map(([name, total]) => t("{size} of {total} of {name}", { size: bytes(total.usedBytes), total: bytes(total.limitBytes), name }))
              .join(", ")}
          </small>
        </h2>
      </summary>
      <div class="panel scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">{column}</th>
              <th scope="col" class="number">{t("Size")}</th>
              <th scope="col" class="number">{t("Limit beside the others")}</th>
            </tr>
          </thead>
          <tbody>
            {Object.entries(rows).map(([name, use]) => (
              <tr key={name}>
                <td>{TITLES[name] ?? name}</td>
                <td class="number">{bytes(use.usedBytes)}</td>
                <td class="number">{bytes(use.limitBytes)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
