import { link } from "./hash-router";
import { api, type LockHolder, type Lock } from "./api";
import { ClientSession, ClientSessions } from "./client-sessions";
import { count, pluralize } from "./format";
import { usePolled } from "./polling";
import { Text } from "./text";
import { Znodes } from "./znodes";

const POLL_INTERVAL_MS = 1_000;
const TABS = { znodes: "Znodes", sessions: "Sessions", locks: "Locks" };

/** Shows znodes, sessions and locks. */
export function Coordination({ names }: { names: string[] }) {
  const [tab = "", second = ""] = names;
  const shown = tab === "sessions" || tab === "locks" ? tab : "znodes";
  return (
    <>
      <div class="title">
        <h1>Coordination</h1>
      </div>
      <nav class="tabs" aria-label="Coordination">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={link("coordination", name)} aria-current={name === shown ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      {shown === "znodes" ? (
        <Znodes path={second || "/"} />
      ) : shown === "locks" ? (
        <Locks />
      ) : second !== "" ? (
        <ClientSession key={second} id={second} />
      ) : (
        <ClientSessions />
      )}
    </>
  );
}

/** Lists locks with their holders and waiters. */
function Locks() {
  const { value: locks, problem } = usePolled("locks", api.locks, 0, POLL_INTERVAL_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (locks === null) {
    return null;
  }
  return locks.length === 0 ? (
    <p class="panel notice">No locks are held or awaited. Curator and kazoo locks are listed under Znodes.</p>
  ) : (
    <div class="panel scroll">
      <table class="stacks">
        <thead>
          <tr>
            <th scope="col">Lock</th>
            <th scope="col">Held by</th>
            <th scope="col" class="number">Fencing token</th>
            <th scope="col" class="number">Waiters</th>
          </tr>
        </thead>
        <tbody>
          {locks.map((each) => (
            <Row key={each.name} lock={each} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

const SHOWN = 20;

function Row({ lock }: { lock: Lock }) {
  return (
    <tr>
      <th scope="row" class="name">
        <Text value={lock.name} />
      </th>
      <td class="name" data-label="held by">
        {lock.held.length === 0 && <span class="faint">none</span>}
        {lock.held.slice(0, SHOWN).map((each, at) => (
          <Holder key={at} lockHolder={each} />
        ))}
        {lock.held.length > SHOWN && <div class="faint">and {pluralize(lock.held.length - SHOWN, "other")}</div>}
      </td>
      <td class="number" data-label="fencing token">{lock.held.length === 0 ? "–" : count(Math.max(...lock.held.map((each) => each.token)))}</td>
      <td class="number" data-label="waiters">{count(lock.waiting.length)}</td>
    </tr>
  );
}

function Holder({ lockHolder }: { lockHolder: LockHolder }) {
  return (
    <div>
      <a href={link("coordination", "sessions", lockHolder.session)}>{lockHolder.session}</a>{" "}
      {lockHolder.data !== "" && (
        <span class="faint">
          <Text value={lockHolder.data} max={100} />
        </span>
      )}
    </div>
  );
}
