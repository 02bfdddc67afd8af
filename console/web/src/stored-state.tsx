import type { Overview } from "./api";
import { bytes } from "./format";

const TITLES: Record<string, string> = {
  instances: "Service instances",
  documents: "Documents",
  history: "Document history",
  keys: "Redis keys",
  znodes: "Znodes",
  mqtt: "MQTT sessions and retained messages",
  transactions: "Open transactions",
  rowLocks: "Row locks",
};

/** Shows which stores use the heap. Opens once they use half of the memory for stored state. */
export function StoredState({ memory }: { memory: Overview["memory"] }) {
  const { state, stores } = memory;
  return (
    <details class="groups" open={2 * state.usedBytes > state.limitBytes}>
      <summary>
        <h2>
          Stored state
          <small>
            {bytes(state.usedBytes)} of {bytes(state.limitBytes)} of heap
          </small>
        </h2>
      </summary>
      <div class="panel scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">Store</th>
              <th scope="col" class="number">Size</th>
              <th scope="col" class="number">Limit beside the others</th>
            </tr>
          </thead>
          <tbody>
            {Object.entries(stores).map(([name, store]) => (
              <tr key={name}>
                <td>{TITLES[name] ?? name}</td>
                <td class="number">{bytes(store.usedBytes)}</td>
                <td class="number">{bytes(store.limitBytes)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
