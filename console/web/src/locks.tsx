import { api, type LockHolder } from "./api";
import { CoordinationList } from "./coordination-list";
import { count, pluralize } from "./format";
import { link } from "./hash-router";
import { t } from "./i18n";
import { Text } from "./text";

const SHOWN_CLIENTS = 20;

/** Lists locks with their holders, and their waiters in order. */
export function Locks() {
  return (
    <CoordinationList
      total={(n) => pluralize(n, "lock")}
      search={t("Find a lock")}
      noMatch={t("No lock matches the search.")}
      none={t("No locks are held or awaited. Curator and kazoo locks are listed under Znodes.")}
      columns={[{ title: t("Lock"), sort: "name" }, { title: t("Held by") }, { title: t("Waiting") }, { title: t("Fencing token"), number: true }]}
      read={api.locks}
      row={({ name, held, waiting }) => (
        <tr key={name}>
          <th scope="row" class="name">
            <Text value={name} />
          </th>
          <Clients label={t("held by")} List="ul" clients={held} />
          <Clients label={t("waiting")} List="ol" clients={waiting} />
          <td class="number" data-label={t("fencing token")}>{held.length === 0 ? "–" : count(Math.max(...held.map((each) => each.token)))}</td>
        </tr>
      )}
    />
  );
}

function Clients({ label, List, clients }: { label: string; List: "ul" | "ol"; clients: LockHolder[] }) {
  return (
    <td class="name" data-label={label}>
      {clients.length === 0 && <span class="faint">{t("none")}</span>}
      <List class="lock-clients">
        {clients.slice(0, SHOWN_CLIENTS).map(({ session, holder, data }) => (
          <li key={session + holder}>
            {holder !== "-" && <Text value={holder} max={100} />} <a href={link("coordination", "sessions", session)}>{session}</a>{" "}
            {data !== "" && (
              <span class="faint">
                <Text value={data} max={100} />
              </span>
            )}
          </li>
        ))}
      </List>
      {clients.length > SHOWN_CLIENTS && <div class="faint">{t("and {others}", { others: pluralize(clients.length - SHOWN_CLIENTS, "other") })}</div>}
    </td>
  );
}

export function Counters() {
  return (
    <CoordinationList
      total={(n) => pluralize(n, "counter")}
      search={t("Find a counter")}
      noMatch={t("No counter matches the search.")}
      none={t("No counters.")}
      columns={[{ title: t("Counter"), sort: "name" }, { title: t("Value"), sort: "value", number: true }]}
      read={api.counters}
      row={({ name, value }) => (
        <tr key={name}>
          <th scope="row" class="name">
            <Text value={name} />
          </th>
          <td class="number">{count(value)}</td>
        </tr>
      )}
    />
  );
}
