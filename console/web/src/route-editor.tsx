import { useState } from "preact/hooks";
import { api } from "./api";
import type { Route, RouteDetails, RoutePreview } from "./api/schema";
import { unchanged } from "./api/errors";
import { Dialog, namespaceScope } from "./dialog";
import { Field, textOf } from "./forms";
import { link } from "./hash-router";
import { fromNode, t, verbatim } from "./i18n";
import { LineDiff } from "./line-diff";
import { formatClauses, formatPairs, parseClauses, parsePairs } from "./route-text";
import { Text, plainText } from "./text";

/**
 * Edits a route in two steps: the node validates it and shows the diff, and then stores it, unless
 * it was changed meanwhile.
 *
 * @param route the route when the editor was opened; null to create one
 */
export function RouteEditor({ route, close }: { route: RouteDetails | null; close: () => void }) {
  const [reviewed, setReviewed] = useState<(RoutePreview & { request: string }) | null>(null);
  const isValid = reviewed !== null && reviewed.problems.length === 0;
  const submit = async (fields: FormData) => {
    const id = route?.id ?? textOf(fields, "routeId").trim();
    const body: Route = {
      uri: textOf(fields, "uri").trim(),
      order: Number(textOf(fields, "order")),
      predicates: parseClauses(textOf(fields, "predicates")),
      filters: parseClauses(textOf(fields, "filters")),
      metadata: parsePairs(textOf(fields, "metadata")),
    };
    const request = JSON.stringify([id, body]);
    if (!isValid || reviewed.request !== request) {
      setReviewed({ ...(await api.previewRoute(id, body, route?.revision)), request });
      return false;
    }
    if (JSON.stringify(reviewed.diff.before) === JSON.stringify(reviewed.diff.after)) {
      throw unchanged();
    }
    await api.putRoute(id, body, route?.revision);
    location.hash = link("routes", "route", id);
    return true;
  };
  return (
    <Dialog title={route === null ? t("New route") : t("Edit route {id}", { id: plainText(route.id) })} action={isValid ? t("Save") : t("Review")} scope={route === null ? undefined : namespaceScope(route.namespace)} wide close={close} run={submit}>
      <div class="whole halves">
        <div class="stack" onInput={() => setReviewed(null)}>
          {route === null && <Field label="ID" name="routeId" required />}
          <div class="pairs">
            <Field label={t("Target")} name="uri" value={route?.uri} required placeholder={verbatim("lb://orders")} />
            <Field label={t("Order (lowest matches first)")} name="order" type="number" value={route?.order ?? 0} />
          </div>
          <Field label={t("Predicates")} name="predicates" rows={3} value={formatClauses(route?.predicateClauses ?? [])} placeholder={verbatim("Path=/orders/**")} note={t("One per line. Without any, the route matches every request.")} />
          <Field label={t("Filters")} name="filters" rows={7} value={formatClauses(route?.filterClauses ?? [])} placeholder={verbatim("StripPrefix=1\nRetry\n  retries: 3")} note={t("Name=a,b, or a name followed by indented key: value lines")} />
          <Field label={t("Metadata")} name="metadata" rows={2} value={formatPairs(route?.metadata ?? {})} placeholder={verbatim("response-timeout: 5s")} />
        </div>
        <div aria-live="polite">
          {reviewed === null ? (
            <p class="panel notice">{t("Review validates the route and shows what will change. Nothing takes effect until you save.")}</p>
          ) : (
            <>
              {reviewed.problems.map((each) => <p key={each} class="banner bad">{t("The route is invalid:")} <Text value={fromNode(each)} /></p>)}
              <LineDiff {...reviewed.diff} />
              {isValid && <p class="status ok">{t("The route is valid.")}</p>}
            </>
          )}
        </div>
      </div>
    </Dialog>
  );
}
