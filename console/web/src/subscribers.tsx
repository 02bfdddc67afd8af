import { useServiceLink } from "./hash-router";
import { api, type Subscriber } from "./api";
import { count, duration, pluralize } from "./format";
import { clauses, language, t } from "./i18n";
import { usePolled } from "./polling";
import { useLive } from "./live";
import { Text } from "./text";

const SHOWN = 50;
const POLL_INTERVAL_MS = 2_000;

/** Lists streaming protocol subscribers, largest lag first, optionally for one service. */
export function Subscribers({ namespace, service }: { namespace: string; service: string | null }) {
  const { epoch } = useLive();
  const to = useServiceLink();
  const { value } = usePolled(
    `subscribers of ${namespace}/${service ?? ""}`,
    () => api.subscribers(namespace, service ?? "", SHOWN),
    epoch,
    POLL_INTERVAL_MS,
  );
  if (value === null || value.subscriptions === 0) {
    // Eureka clients never subscribe, so having no subscribers is normal.
    return null;
  }
  return (
    <section aria-label={t("Subscribers")}>
      <h2>
        {t("Subscribers")}
        <small>
          {clauses(pluralize(value.subscriptions, "subscription"), value.behind > 0 && t("{count} lagging", { count: count(value.behind) }))}
        </small>
      </h2>
      <div class="panel scroll">
        <table class="stacks subscribers">
          <thead>
            <tr>
              <th scope="col">{t("Client")}</th>
              {service === null && <th scope="col">{t("Service")}</th>}
              <th scope="col">{t("Selector")}</th>
              <th scope="col" class="number">
                {t("Revision")}
              </th>
              <th scope="col" class="number">{t("replication|Lag")}</th>
            </tr>
          </thead>
          <tbody>
            {value.items.map((each, at) => (
              <tr key={at}>
                <th scope="row" class="name">
                  <Text value={each.who} />
                </th>
                {service === null && (
                  <td class="name">
                    <a href={to(each.service)}>
                      <Text value={each.service} />
                    </a>
                  </td>
                )}
                <td>{selector(each) === "" ? <span class="faint">{t("all")}</span> : <Text value={selector(each)} />}</td>
                <td class="number" data-label={t("revision")}>
                  {count(each.revision)}
                </td>
                <td class={each.behindMs > 0 ? "number warn" : "number"} data-label={t("replication|lag")}>
                  {each.behindMs > 0 ? duration(each.behindMs) : "–"}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
        {value.subscriptions > value.items.length && (
          <p class="more">
            {t("Showing the {count} of {total} with the largest lag.", { count: count(value.items.length), total: count(value.subscriptions) })}
          </p>
        )}
      </div>
    </section>
  );
}

function selector({ zones, labels }: Subscriber): string {
  const anyZone = new Intl.ListFormat(language, { type: "disjunction" }).format(zones);
  const parts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return (zones.length === 0 ? parts : [t("zone {anyZone}", { anyZone }), ...parts]).join(", ");
}
