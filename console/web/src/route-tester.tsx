import { useState } from "preact/hooks";
import { api, type RouteExplanation } from "./api";
import { errorMessage, InputError } from "./dialog";
import { textOf } from "./forms";
import { count } from "./format";
import { t, tx, verbatim } from "./i18n";
import { live } from "./live";
import { Text } from "./text";

const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];

/** Parses one `Name: value` per line. */
function headersOf(text: string): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const line of text.split("\n").filter((each) => each.trim() !== "")) {
    const colon = line.indexOf(":");
    if (colon <= 0) {
      throw new InputError(t("Invalid header '{line}': expected Name: value, one per line.", { line }));
    }
    headers[line.slice(0, colon).trim()] = line.slice(colon + 1).trim();
  }
  return headers;
}

/**
 * Explains a test request without sending it: which route matches, why the others do not, and what
 * each filter changes.
 */
export function RouteTester() {
  const [explanation, setExplanation] = useState<RouteExplanation | null>(null);
  const [problem, setProblem] = useState("");
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const path = textOf(fields, "url");
    try {
      setExplanation(
        await api.explain({
          method: textOf(fields, "method"),
          url: path.includes("://") ? path : "http://localhost" + (path.startsWith("/") ? "" : "/") + path,
          headers: headersOf(textOf(fields, "headers")),
          client: textOf(fields, "client") || "127.0.0.1",
        }),
      );
      setProblem("");
    } catch (failure) {
      setExplanation(null);
      setProblem(errorMessage(failure));
    }
  };
  return (
    <section class="trial">
      <h2>
        {t("Test a request")} <small>{t("no request is sent")}</small>
      </h2>
      <form class="panel plain-form" onSubmit={submit}>
        <label>
          <span>{t("Method")}</span>
          <select name="method">
            {METHODS.map((each) => (
              <option key={each}>{each}</option>
            ))}
          </select>
        </label>
        <label class="wide-field">
          <span>URL</span>
          <input name="url" required placeholder={verbatim("http://shop.example/orders/42")} autocomplete="off" spellcheck={false} />
        </label>
        <label>
          <span>{t("Client address")}</span>
          <input name="client" placeholder="127.0.0.1" autocomplete="off" spellcheck={false} />
        </label>
        <label class="wide-field">
          <span>{t("http|Headers")}</span>
          <textarea name="headers" rows={2} placeholder={verbatim("X-User: ann")} spellcheck={false} />
        </label>
        <button type="submit">{t("Test")}</button>
      </form>
      <div aria-live="polite">
        {problem !== "" && <p class="panel notice">{problem}</p>}
        {explanation !== null && <Outcome explanation={explanation} />}
      </div>
    </section>
  );
}

function Outcome({ explanation }: { explanation: RouteExplanation }) {
  const { route, answer, target, predicates, variables, filters, passedOver, longestMs, longest } = explanation;
  const values = { route: <strong><Text value={route} /></strong>, target: <Text value={target} />, limits: longest.join(", ") };
  return (
    <div class="panel outcome">
      {live.overview?.addresses["gateway"] === undefined && <p class="banner warn">{t("The gateway is not listening on this node, so no request reaches a route here. Its port may be in use, or it may be disabled.")}</p>}
      <p>
        {route === "" ? (
          <strong>{t("No route matches: the client receives 404.")}</strong>
        ) : answer > 0 ? (
          tx("{route} responds directly with {status}", { route: values.route, status: answer })
        ) : longestMs > 0 ? (
          tx("{route} forwards the request to {target} and waits at most {ms} ms: {limits}", { ...values, ms: count(longestMs) })
        ) : (
          tx("{route} forwards the request to {target} and may wait indefinitely: {limits}", values)
        )}
      </p>
      {route === "" && <p>{passedOver.length === 0 ? t("No route has a Path predicate that matches this path.") : t("These routes match the path, but not all of their other predicates hold.")}</p>}
      {predicates.length > 0 && <Checks title={t("Predicates")} checks={predicates.map((predicate) => ({ predicate, holds: true }))} />}
      {Object.keys(variables).length > 0 && (
        <>
          <h3>{t("Captured variables")}</h3>
          <ul class="checks">
            {Object.entries(variables).map(([name, value]) => (
              <li key={name}>
                <Text value={`{${name}} = ${value}`} />
              </li>
            ))}
          </ul>
        </>
      )}
      {filters.length > 0 && <h3>{t("Filters")}</h3>}
      {filters.map((step, index) => (
        <div key={index} class="step">
          <Text value={step.filter} />
          <Changes lines={step.changes} of="request" />
          <Changes lines={step.onAnswer} of="response" />
          {step.changes.length + step.onAnswer.length === 0 && <small> {t("no changes for this request")}</small>}
        </div>
      ))}
      {passedOver.map((each) => (
        <Checks key={each.route} title={t("Skipped route: {route}", { route: each.route })} checks={each.predicates} />
      ))}
    </div>
  );
}

function Checks({ title, checks }: { title: string; checks: { predicate: string; holds: boolean }[] }) {
  return (
    <>
      <h3>
        <Text value={title} />
      </h3>
      <ul class="checks">
        {checks.map(({ predicate, holds }) => (
          <li key={predicate}>
            <span class={holds ? "status ok" : "status bad"}>{holds ? t("matches") : t("does not match")}</span> <Text value={predicate} />
          </li>
        ))}
      </ul>
    </>
  );
}

function Changes({ lines, of }: { lines: string[]; of: string }) {
  return lines.length === 0 ? null : (
    <ul class="checks" aria-label={of === "request" ? t("Changes to the request") : t("Changes to the response")}>
      {lines.map((line) => (
        <li key={line}>
          <small>{of === "request" ? t("request") : t("response")}</small> <Text value={line} max={400} />
        </li>
      ))}
    </ul>
  );
}
