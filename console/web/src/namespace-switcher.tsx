import { useEffect } from "preact/hooks";
import { api } from "./api";
import { documentApi } from "./api/documents";
import { linkWithParams, requestedNamespace, setViewParams } from "./hash-router";
import { t } from "./i18n";
import { live, useLive } from "./live";
import { usePolled } from "./polling";
import { plainText } from "./text";

const POLL_INTERVAL_MS = 5_000;

/**
 * Returns the namespace of all pages. It is kept in the URL, so that a
 * reload or a shared link shows the same data.
 */
export function useSelectedNamespace(page: string): string {
  // Before the page renders, because it requests its data as soon as it is mounted.
  live.followUrl();
  useEffect(() => {
    live.followUrl();
    if (live.session === null || requestedNamespace() === live.namespace) {
      return;
    }
    if (requestedNamespace() === "") {
      setViewParams({ namespace: live.namespace }, false);
    } else {
      // The user may not open the linked resource, and must not get its own of the same name instead.
      location.replace(linkWithParams({ namespace: live.namespace }, page));
    }
  });
  return live.namespace;
}

/**
 * Selects the namespace, if there is a choice. Services and documents can use one that was never created.
 *
 * @param page the page whose start opens after a change
 */
export function NamespaceSwitcher({ page }: { page: string }) {
  const { needsUser, namespace, namespaces, home } = useLive();
  const { value: created } = usePolled("namespaces " + needsUser, needsUser ? async () => [] : api.createdNamespaces, 0, POLL_INTERVAL_MS);
  const { value: withDocuments } = usePolled("titles " + needsUser, needsUser ? async () => [] : documentApi.namespaces, 0, POLL_INTERVAL_MS);
  const titles = new Map(withDocuments?.map((each) => [each.namespace, each.title]));
  const choices = [...new Set([...(created ?? []), ...namespaces, ...titles.keys(), home, namespace])].sort();
  if (choices.length === 1 && namespace === "default") {
    return null;
  }
  const choose = (chosen: string) => {
    location.hash = linkWithParams({ namespace: chosen }, page);
  };
  return (
    <label class="namespace">
      <span class="section">{t("Namespace")}</span>
      <select value={namespace} onChange={(event) => choose(event.currentTarget.value)}>
        {choices.map((each) => (
          <option key={each} value={each}>
            {plainText((titles.get(each) || each) === each ? each : `${titles.get(each)} (${each})`)}
          </option>
        ))}
      </select>
    </label>
  );
}
