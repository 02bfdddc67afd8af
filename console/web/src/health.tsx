import type { ComponentChildren } from "preact";
import { link, linkWithParams } from "./hash-router";
import type { Event, Overview, Problem, Protection } from "./api";
import { count, dateTime, pluralize, timeOfDay } from "./format";
import { clauses, reportFromNode, t, translationOf } from "./i18n";
import { useLive } from "./live";
import { protectedScopes, SuspendedEvictions, ProtectionOff } from "./banners";
import { DEFAULT_VHOST } from "./paging";
import { Text } from "./text";

/** The code of a problem that the console shows in more detail than the node's message. */
const EVICTIONS_SUSPENDED = "evictions-held";
/** The problems that do not make requests fail yet. */
const WARNINGS = new Set(["buffers-full", "certificate-ends", "consumer-lag-growing", "documents-near-limit", "queue-backlog-growing", "redis-near-limit", "state-near-limit", "znodes-near-limit"]);
const EXPANDED_EVENTS = 3;
const MAX_MESSAGE_LENGTH = 2_000;

/** Shows the cluster's health, with advice for each problem. */
export function Health({ overview, protection }: { overview: Overview; protection: Protection }) {
  const problems = findings(overview, protection);
  if (problems.length === 0) {
    return (
      <p class="panel health" role="status">
        <span class="status ok">
          <strong>{t("Healthy.")}</strong>
        </span>{" "}
        <span class="faint">{summary(overview)}</span>
        <Notes notes={overview.health.notes} />
      </p>
    );
  }
  return (
    <section class="health" aria-label={t("Problems")} role="status">
      {problems.map(({ key, bad, content }) => (
        <div key={key} class={bad ? "banner bad" : "banner warn"}>
          {content}
        </div>
      ))}
      <Notes notes={overview.health.notes} />
    </section>
  );
}

/** The problems of the resources of some namespace. The node does not tell a restricted user which. */
const NAMESPACE_PROBLEMS = new Set([
  "circuit-breaker-open", "consumer-lag-growing", "dead-letters-unroutable", "evictions-held", "half-messages-unresolved", "jobs-parked", "queue-backlog-growing",
  "redis-script-failing", "rocketmq-subscriptions-differ", "stream-topic-blocked", "transactions-in-doubt", "transactions-parked", "transactions-stuck",
]);

/** Shows the problems that affect every namespace. */
export function ClusterProblems({ problems }: { problems: Problem[] }) {
  return (
    <section class="health" aria-label={t("Problems")} role="status">
      {problems.filter((each) => !NAMESPACE_PROBLEMS.has(each.code)).map((each, at) => (
        <div key={each.code + at} class={WARNINGS.has(each.code) ? "banner warn" : "banner bad"}>
          <ProblemDetails problem={each} />
        </div>
      ))}
    </section>
  );
}

/** Shows notes, which may be present even if the node is healthy. */
function Notes({ notes = [] }: { notes?: string[] }) {
  return (
    <>
      {notes.map((note) => (
        <span class="note" key={note}>
          <Text value={note} />.
        </span>
      ))}
    </>
  );
}

interface Finding {
  key: string;
  /** Whether the problem affects clients. */
  bad: boolean;
  content: ComponentChildren;
}

function findings({ health, registry }: Overview, protection: Protection): Finding[] {
  const found: Finding[] = health.problems
    .filter((each) => each.code !== EVICTIONS_SUSPENDED)
    .map((each, at) => ({ key: each.code + at, bad: !WARNINGS.has(each.code), content: <ProblemDetails problem={each} /> }));
  if (health.state === "NOT_SERVING" && found.length === 0) {
    found.push({ key: "starting", bad: true, content: <p>{t("The node is starting and does not serve clients yet.")}</p> });
  }
  if (protectedScopes(protection).length > 0) {
    found.push({ key: EVICTIONS_SUSPENDED, bad: false, content: <SuspendedEvictions protection={protection} /> });
  }
  if (!protection.enabled) {
    found.push({ key: "off", bad: false, content: <ProtectionOff /> });
  }
  const down = registry.statuses.DOWN ?? 0;
  if (down > 0) {
    found.push({
      key: "down",
      bad: false,
      content: (
        <p>
          <strong>{down === 1 ? t("1 instance reports the status DOWN.") : t("{count} instances report the status DOWN.", { count: count(down) })}</strong>{" "}
          {down === 1 ? t("Check its logs:") : t("Check their logs:")} <a href={linkWithParams({ sort: "away", reverse: "true" }, "registry")}>{t("services with instances that are not up")}</a>
        </p>
      ),
    });
  }
  return found;
}

/** A link to the relevant page for each problem code. */
const PROBLEM_LINKS: Record<string, [text: string, address: string]> = {
  "disk-low": [t("Largest queues"), linkWithParams({ sort: "bytes", reverse: "true" }, "queues", DEFAULT_VHOST)],
  "node-away": [t("All nodes"), link("nodes")],
  "clients-rejected": [t("All nodes"), link("nodes")],
  "node-impaired": [t("All nodes"), link("nodes")],
  "under-replicated": [t("All nodes"), link("nodes")],
  "groups-offline": [t("All nodes"), link("nodes")],
  "no-majority": [t("All nodes"), link("nodes")],
  "consumer-lag-growing": [t("Consumer groups"), link("topics", "groups")],
  "circuit-breaker-open": [t("All routes"), link("routes")],
  "transactions-stuck": [t("All transactions"), link("transactions")],
  "jobs-parked": [t("All jobs"), link("jobs")],
  "transactions-in-doubt": [t("All transactions"), link("transactions")],
  "transactions-parked": [t("All transactions"), link("transactions")],
  "queue-backlog-growing": [t("Longest queues"), linkWithParams({ sort: "ready", reverse: "true" }, "queues")],
  "documents-near-limit": [t("Largest documents"), linkWithParams({ sort: "bytes", reverse: "true" }, "documents")],
  "route-document-rejected": [t("All routes"), link("routes")],
  "znodes-near-limit": [t("Znodes"), link("coordination")],
  "memory-low": [t("Queues with the most unacked messages"), linkWithParams({ sort: "unacked", reverse: "true" }, "queues", DEFAULT_VHOST)],
};

function ProblemDetails({ problem: { code, problem, advice } }: { problem: Problem }) {
  const headline = translationOf("problems", code);
  const related = PROBLEM_LINKS[code];
  return (
    <>
      {headline !== undefined && <p><strong>{headline}</strong></p>}
      <p>
        <strong>
          <Text value={problem} max={MAX_MESSAGE_LENGTH} />
          {/[.!?]$/.test(problem) ? "" : "."}
        </strong>
      </p>
      <p>
        <Text value={advice} max={MAX_MESSAGE_LENGTH} /> {related !== undefined && <a href={related[1]}>{related[0]}</a>}
      </p>
    </>
  );
}

function summary({ registry, messaging }: Overview): string {
  const up = registry.statuses.UP ?? 0;
  const instances = pluralize(registry.instances, "instance");
  const status = clauses(up === registry.instances ? t("{instances} up", { instances }) : t("{count} of {instances} up", { count: count(up), instances }), !messaging.hidden && t("{messages} ready", { messages: pluralize(messaging.ready, "message") }));
  return t("{status}.", { status });
}

/** Lists the node's recent events, newest first. Older events are collapsed. */
export function RecentEvents() {
  const { events } = useLive();
  if (events.length === 0) {
    return null;
  }
  return (
    <section aria-label={t("Recent events")}>
      <h2>
        {t("Recent events")}<small>{t("on this node in the last day")}</small>
      </h2>
      <div class="panel events">
        <Events events={events.slice(0, EXPANDED_EVENTS)} />
        {events.length > EXPANDED_EVENTS && (
          <details>
            <summary>{pluralize(events.length - EXPANDED_EVENTS, "earlier event")}</summary>
            <Events events={events.slice(EXPANDED_EVENTS)} />
          </details>
        )}
      </div>
    </section>
  );
}

function Events({ events }: { events: Event[] }) {
  const today = new Date().toDateString();
  return (
    <ul>
      {events.map((each, at) => (
        <li key={at}>
          <time>{new Date(each.atMs).toDateString() === today ? timeOfDay(each.atMs) : dateTime(each.atMs)}</time>{" "}
          <Text value={reportFromNode(each.text)} />
        </li>
      ))}
    </ul>
  );
}
