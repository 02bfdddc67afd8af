import { useServiceLink } from "./hash-router";
import { api, type Subscriber } from "./api";
import { count, pluralize, duration } from "./format";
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
    <section aria-label="Subscribers">
      <h2>
        Subscribers
        <small>
          {pluralize(value.subscriptions, "subscription")}
          {value.behind > 0 && `, ${count(value.behind)} lagging`}
        </small>
      </h2>
      <div class="panel scroll">
        <table class="stacks subscribers">
          <thead>
            <tr>
              <th scope="col">Client</th>
              {service === null && <th scope="col">Service</th>}
              <th scope="col">Selector</th>
              <th scope="col" class="number">
                Revision
              </th>
              <th scope="col" class="number">
                Lag
              </th>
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
                <td>{selector(each) === "" ? <span class="faint">all</span> : <Text value={selector(each)} />}</td>
                <td class="number" data-label="revision">
                  {count(each.revision)}
                </td>
                <td class={each.behindMs > 0 ? "number warn" : "number"} data-label="lag">
                  {each.behindMs > 0 ? duration(each.behindMs) : "–"}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
        {value.subscriptions > value.items.length && (
          <p class="more">
            Showing the {count(value.items.length)} of {count(value.subscriptions)} with the largest lag.
          </p>
        )}
      </div>
    </section>
  );
}

function selector({ zones, labels }: Subscriber): string {
  const parts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return (zones.length === 0 ? parts : [`zone ${zones.join(" or ")}`, ...parts]).join(", ");
}
