import { useServiceLink } from "./hash-router";
import { timeOfDay } from "./format";
import { t } from "./i18n";
import { isFresh, useLive } from "./live";
import { spellingOf } from "./service-name";
import { Status } from "./status";
import { Text } from "./text";

const SHOWN = 50;
const KINDS = { ADDED: t("registered"), MODIFIED: t("changed"), DELETED: t("removed") };

/**
 * Lists registry changes since the console was opened, newest first, optionally for one service.
 */
export function Changes({ service, nacosNames }: { service: string | null; nacosNames: string[] }) {
  const { changes } = useLive();
  const to = useServiceLink();
  const shown = changes
    .filter((change) => service === null || change.instance.service === service)
    .slice(0, SHOWN);
  return (
    <section aria-label={t("Changes")}>
      <h2>
        {t("Changes")}
        <small>{service === null ? t("since this page was opened") : t("to {service} since this page was opened", { service: spellingOf(service, nacosNames) })}</small>
      </h2>
      {shown.length === 0 ? (
        <p class="panel notice">{t("No changes yet. Registrations, status changes and removals appear here as they happen.")}</p>
      ) : (
        <div class="panel scroll">
          <table class="stacks changes">
            <thead>
              <tr>
                <th scope="col">{t("Time")}</th>
                <th scope="col">{t("Change")}</th>
                {service === null && <th scope="col">{t("Service")}</th>}
                <th scope="col">{t("Instance")}</th>
                <th scope="col">{t("Status")}</th>
              </tr>
            </thead>
            <tbody>
              {shown.map((change) => (
                <tr key={`${change.sequence} ${change.instance.service} ${change.instance.instanceId}`} class={isFresh(change) ? "fresh" : ""}>
                  <td class="time">{timeOfDay(change.atMs)}</td>
                  <td>{KINDS[change.kind]}</td>
                  {service === null && (
                    <td class="name">
                      <a href={to(change.instance.service)}>
                        <Text value={spellingOf(change.instance.service, change.instance.nacos ? [change.instance.nacos.service] : [])} />
                      </a>
                    </td>
                  )}
                  <td class="name">
                    <Text value={change.instance.instanceId} />
                  </td>
                  <td>{change.kind === "DELETED" ? "–" : <Status status={change.instance.status} />}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}
