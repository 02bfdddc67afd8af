import { link, linkBack } from "./hash-router";
import { api, type ClientSession as SessionInfo } from "./api";
import { count, pluralize, span } from "./format";
import { clauses, t, tx } from "./i18n";
import { usePolled } from "./polling";
import { SortableHeading, Pager, pageOf, useListControls } from "./paging";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";

const POLL_INTERVAL_MS = 2_000;

/** Lists the client sessions of all nodes. */
export function ClientSessions() {
  const list = useListControls("id");
  const { value, problem } = usePolled("client sessions", api.clientSessions, 0, POLL_INTERVAL_MS);
  if (problem !== "") {
    return <p class="panel notice">{problem}</p>;
  }
  if (value === null) {
    return null;
  }
  const page = pageOf(value.items, list.part, (each) => [each.id, each.client], {
    id: (each) => each.id,
    client: (each) => each.client,
    timeout: (each) => each.timeoutMs,
  });
  return value.total === 0 ? (
    <p class="panel notice">{t("No sessions.")}</p>
  ) : (
    <>
      <div class="title">
        <p>
          {clauses(pluralize(value.total, "session"), value.total > value.items.length && t("showing the first {count}", { count: count(value.items.length) }))}
        </p>
        <Search label={t("Find a session or client")} value={list.part.name} onInput={list.find} />
      </div>
      {page.found === 0 ? (
        <p class="panel notice">{t("No session ID or client address matches the search.")}</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  <SortableHeading list={list} by="id">{t("Session")}</SortableHeading>
                  <SortableHeading list={list} by="client">{t("Client")}</SortableHeading>
                  <SortableHeading list={list} by="timeout" number>{t("Timeout")}</SortableHeading>
                </tr>
              </thead>
              <tbody>
                {page.items.map((each) => (
                  <tr key={each.id}>
                    <th scope="row" class="name">
                      <a data-row class="row" href={link("coordination", "sessions", each.id)}>
                        {each.id}
                      </a>
                    </th>
                    <td class="name">
                      <Client session={each} />
                    </td>
                    <td class="number" data-label={t("timeout")}>{span(each.timeoutMs)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
        </>
      )}
    </>
  );
}

function Client({ session }: { session: SessionInfo }) {
  return session.client === "" ? <span class="faint">{t("not connected to this node")}</span> : <Text value={session.client} />;
}

/** Shows a session with its ephemeral znodes and watches. */
export function ClientSession({ id }: { id: string }) {
  const { value: session, notFound, problem } = usePolled("client session " + id, () => api.clientSession(id), 0, POLL_INTERVAL_MS);
  return (
    <>
      <a class="up" href={linkBack("coordination", "sessions")}>
        {t("All sessions")}
      </a>
      <h2>{tx("Session {id}", { id })}</h2>
      {notFound ? (
        <p class="panel notice">{t("This session has ended. Its ephemeral znodes were deleted and its locks released.")}</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        session !== null && (
          <>
            <dl class="panel details connection">
              <div>
                <dt>{t("Client")}</dt>
                <dd>
                  <Client session={session} />
                </dd>
              </div>
              <div>
                <dt>{t("Timeout")}</dt>
                <dd>{span(session.timeoutMs)}</dd>
              </div>
              <div>
                <dt>{t("Total connections")}</dt>
                <dd>{count(session.connections)}</dd>
              </div>
            </dl>
            <Paths title={t("Ephemeral znodes")} total={session.znodeCount} paths={session.znodes} none={t("None.")} />
            <Paths title={t("Watches on this node")} total={session.watchCount} paths={session.watches} none={t("None.")} />
          </>
        )
      )}
    </>
  );
}

function Paths({ title, total, paths, none }: { title: string; total: number; paths: string[]; none: string }) {
  return (
    <section>
      <h2>
        {title}
        <small>{count(total)}</small>
      </h2>
      {paths.length === 0 ? (
        <p class="panel notice">{none}</p>
      ) : (
        <div class="panel scroll">
          <table>
            <tbody>
              {paths.map((each) => (
                <tr key={each}>
                  <th scope="row" class="name">
                    <a class="row" href={link("coordination", "znodes", each)}>
                      <Text value={each} />
                    </a>
                  </th>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {total > paths.length && <p class="faint">{t("Showing the first {count}.", { count: count(paths.length) })}</p>}
    </section>
  );
}
