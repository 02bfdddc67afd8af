import type { Overview } from "./api";
import { bytes } from "./format";

const TITLES: Record<string, string> = {
  instances: "Service instances",
  documents: "Documents",
  history: "Document history",
  keys: "Redis keys",
  znodes: "Znodes",
  locks: "Locks, counters and Bloom filters",
  queues: "Queues, exchanges and bindings",
  topics: "Topics and partitions",
  producers: "Kafka producers",
  access: "Users, ACLs and quotas",
  routes: "Gateway routes",
  mqtt: "MQTT sessions and retained messages",
  transactions: "Open transactions",
  endedTransactions: "Finished transactions",
  rowLocks: "Row locks",
};

type Memory = Overview["memory"];

/** Shows which stores, buffers and caches use the memory. */
export function MemoryUse({ memory }: { memory: Memory }) {
  const { state, stores, buffers, direct, pools } = memory;
  return (
    <>
      <UseTable title="Stored state" column="Store" totals={{ heap: state }} rows={stores} />
      <UseTable
        title="Buffers and caches"
        column="Pool"
        totals={{ heap: buffers, "direct memory": direct }}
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
              .map(([name, total]) => `${bytes(total.usedBytes)} of ${bytes(total.limitBytes)} of ${name}`)
              .join(", ")}
          </small>
        </h2>
      </summary>
      <div class="panel scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">{column}</th>
              <th scope="col" class="number">Size</th>
              <th scope="col" class="number">Limit beside the others</th>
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
