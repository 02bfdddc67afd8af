import { Fragment, type ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { api } from "./api";
import { selectNamespace } from "./api/call";
import { linkWithParams, setViewParams, useHashLocation } from "./hash-router";
import { useLive } from "./live";
import { usePolled } from "./polling";
import { plainText } from "./text";

const POLL_INTERVAL_MS = 5_000;

/** The last selection, for links that name no namespace. */
let last = { user: "", namespace: "" };

/**
 * Shows a page in the selected namespace, below a selector if there is a choice. The selection is
 * kept in the URL unless it is the user's home, so that a reload or a shared link shows the same data.
 *
 * @param page the page whose start opens after a change of namespace
 */
export function NamespaceScope({ page, children }: { page: string; children: ComponentChildren }) {
  const { session, needsUser, home: fallback } = useLive();
  const requested = useHashLocation().params.get("namespace");
  const { value } = usePolled("namespaces " + needsUser, needsUser ? async () => [] : api.createdNamespaces, 0, POLL_INTERVAL_MS);
  const user = session?.user ?? "";
  const home = session?.home ?? "default";
  const namespace = requested || (last.user === user && last.namespace) || fallback;
  // Before the children render, because they request their data as soon as they are mounted.
  selectNamespace(namespace === home ? "" : namespace);
  useEffect(() => {
    last = { user, namespace };
    if (requested === null && namespace !== home) {
      setViewParams({ namespace }, false);
    }
  });
  const choices = [...new Set([...(value ?? []), namespace])].sort();
  return (
    <>
      {(choices.length > 1 || namespace !== "default") && (
        <p class="namespace-scope">
          <label class="namespace">
            Namespace{" "}
            <select value={namespace} onChange={(event) => (location.hash = linkWithParams({ namespace: event.currentTarget.value }, page))}>
              {choices.map((each) => (
                <option key={each} value={each}>
                  {plainText(each)}
                </option>
              ))}
            </select>
          </label>
        </p>
      )}
      <Fragment key={namespace}>{children}</Fragment>
    </>
  );
}
