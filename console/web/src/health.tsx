import type { ComponentChildren } from "preact";
import { link, linkAs } from "./address";
import type { Event, Overview, Problem, Protection } from "./api";
import { count, counted, moment, timeOfDay } from "./format";
import { useLive } from "./live";
import { heldScopes, HeldEvictions, ProtectionOff } from "./notices";
import { DEFAULT_VHOST } from "./pages";
import { Text } from "./text";

/** The code of a problem that the console shows in more detail than the node's message. */
const HELD = "evictions-held";
const LATELY = 3;

/** Shows the node's health, with advice for each problem. */
export function Health({ overview, protection }: { overview: Overview; protection: Protection }) {
  const problems = findings(overview, protection);
  if (problems.length === 0) {
    return (
      <p class="panel health" role="status">
        <span class="status ok">
          <strong>Healthy.</strong>
        </span>{" "}
        <span class="faint">{summary(overview)}</span>
        <Notes notes={overview.health.notes} />
      </p>
    );
  }
  return (
    <section class="health" aria-label="Problems" role="status">
      {problems.map(({ key, bad, content }) => (
        <div key={key} class={bad ? "banner bad" : "banner warn"}>
          {content}
        </div>
      ))}
      <Notes notes={overview.health.notes} />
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
    .filter((each) => each.code !== HELD)
    .map((each, at) => ({ key: each.code + at, bad: each.code !== "certificate-ends", content: <OneProblem problem={each} /> }));
  if (health.state === "NOT_SERVING" && found.length === 0) {
    found.push({ key: "starting", bad: true, content: <p>The node is starting and does not serve clients yet.</p> });
  }
  if (heldScopes(protection).length > 0) {
    found.push({ key: HELD, bad: false, content: <HeldEvictions protection={protection} /> });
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
          <strong>{counted(down, "instance")} {down === 1 ? "reports" : "report"} the status DOWN.</strong>{" "}
          Check {down === 1 ? "its" : "their"} logs: <a href={linkAs({ sort: "away", reverse: "true" }, "registry")}>services with instances that are not up</a>
        </p>
      ),
    });
  }
  return found;
}

/** A link to the relevant page for each problem code. */
const WAYS: Record<string, [text: string, address: string]> = {
  "disk-low": ["Largest queues", linkAs({ sort: "bytes", reverse: "true" }, "queues", DEFAULT_VHOST)],
  "node-away": ["All nodes", link("nodes")],
  "node-impaired": ["All nodes", link("nodes")],
  "no-majority": ["All nodes", link("nodes")],
  "memory-low": ["Queues with the most unacked messages", linkAs({ sort: "unacked", reverse: "true" }, "queues", DEFAULT_VHOST)],
};

function OneProblem({ problem: { code, problem, advice } }: { problem: Problem }) {
  const way = WAYS[code];
  return (
    <>
      <p>
        <strong>
          <Text value={problem} />
          {/[.!?]$/.test(problem) ? "" : "."}
        </strong>
      </p>
      <p>
        <Text value={advice} /> {way !== undefined && <a href={way[1]}>{way[0]}</a>}
      </p>
    </>
  );
}

function summary({ registry, messaging }: Overview): string {
  const up = registry.statuses.UP ?? 0;
  const all = up === registry.instances ? counted(up, "instance") : `${count(up)} of ${counted(registry.instances, "instance")}`;
  return messaging.hidden ? `${all} up.` : `${all} up, ${counted(messaging.ready, "message")} ready.`;
}

/** Lists the node's recent events, newest first. Older events are collapsed. */
export function Lately() {
  const { events } = useLive();
  if (events.length === 0) {
    return null;
  }
  return (
    <section aria-label="Recent events">
      <h2>
        Recent events<small>on this node in the last day</small>
      </h2>
      <div class="panel events">
        <Events events={events.slice(0, LATELY)} />
        {events.length > LATELY && (
          <details>
            <summary>{counted(events.length - LATELY, "earlier event")}</summary>
            <Events events={events.slice(LATELY)} />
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
          <time>{new Date(each.atMs).toDateString() === today ? timeOfDay(each.atMs) : moment(each.atMs)}</time>{" "}
          <Text value={each.text} />
        </li>
      ))}
    </ul>
  );
}
