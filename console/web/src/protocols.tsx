import { api } from "./api";
import { count, figure } from "./format";
import { linkWithParams } from "./hash-router";
import { t } from "./i18n";
import { usePolled } from "./polling";
import { Text } from "./text";

const POLL_INTERVAL_MS = 2_000;

/** Says why the traffic on a page is incomplete. */
export function TrafficWarnings({ warnings }: { warnings: string[] }) {
  return (
    <>
      {warnings.map((each) => (
        <p key={each} class="banner warn" role="status">
          <Text value={each} />
        </p>
      ))}
    </>
  );
}

/** A card for each protocol that has had a client. It links to the protocol's connections. */
export function ProtocolCards({ selected = "" }: { selected?: string }) {
  const { value } = usePolled("protocols", api.protocols, 0, POLL_INTERVAL_MS);
  if (value === null) {
    return null;
  }
  const used = value.items.filter((each) => each.requests > 0 || each.connections > 0 || each.protocol === selected);
  return (
    <nav class="protocols" aria-label={t("Protocols")}>
      {used.map(({ protocol, connections, requestRate, errorRate }) => (
        <a
          key={protocol}
          class="panel"
          aria-label={t("{protocol} connections", { protocol })}
          aria-current={protocol === selected ? "true" : undefined}
          href={linkWithParams({ protocol: protocol === selected ? "" : protocol }, "connections")}
        >
          <strong>{protocol}</strong>
          <span class="figure">
            {figure(requestRate)} <small>{t("requests/s")}</small>
          </span>
          <small>{t("{count} connected", { count: count(connections) })}</small>
          <small class={errorRate > 0 ? "bad" : ""}>{t("{errorRate} errors/s", { errorRate: figure(errorRate) })}</small>
        </a>
      ))}
      {value.warnings.length > 0 && <small title={value.warnings.join(" ")}>{t("Some nodes are missing from these totals.")}</small>}
    </nav>
  );
}
