import { useEffect, useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, ZNODE_PAGE_SIZE, type ZnodeSummary, type Znode } from "./api";
import { ago, bytes, count, dateTime, pluralize, span } from "./format";
import { t, tx } from "./i18n";
import { usePolled } from "./polling";
import { indented } from "./json";
import { live } from "./live";
import { onRowKeyDown } from "./search";
import { Payload, Text } from "./text";
import { ZnodeActions } from "./znode-actions";

const POLL_INTERVAL_MS = 2_000;
const SHOWN_CHARACTERS = 64_000;
const PERMISSIONS = [t("read"), t("write"), t("create"), t("delete"), t("acl|admin")];

/** Shows a znode with its data, and links to its ancestors and children. */
export function Znodes({ path }: { path: string }) {
  /**
   * A stack of page cursors: the child name after which each page starts. The last is the current
   * page.
   */
  const [cursors, setCursors] = useState([""]);
  useEffect(() => setCursors([""]), [path]);
  const [epoch, setEpoch] = useState(0);
  const after = cursors.at(-1) ?? "";
  const { value: znode, notFound, problem } = usePolled(
    "znode " + JSON.stringify([path, after]),
    () => api.znode(path, after),
    epoch,
    POLL_INTERVAL_MS,
  );
  return (
    <>
      <div class="coordination-bar">
        <Breadcrumbs path={path} />
        {znode !== null && live.canWrite && <ZnodeActions znode={znode} exists={!notFound} onClosed={() => setEpoch(epoch + 1)} />}
      </div>
      {notFound ? (
        <p class="panel notice">{t("This znode does not exist.")}</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        znode !== null && (
          <>
            <Details znode={znode} />
            <Data znode={znode} />
            <h2>
              {t("Children")}<small>{count(znode.children)}</small>
            </h2>
            {znode.items.length === 0 ? (
              <p class="panel notice">{znode.children === 0 ? t("None.") : t("No more children.")}</p>
            ) : (
              <Children items={znode.items} />
            )}
            {(cursors.length > 1 || znode.items.length === ZNODE_PAGE_SIZE) && (
              <nav class="pager" aria-label={t("Pagination")}>
                <button type="button" disabled={cursors.length === 1} onClick={() => setCursors(cursors.slice(0, -1))}>
                  {t("Previous")}
                </button>
                <button
                  type="button"
                  disabled={znode.items.length < ZNODE_PAGE_SIZE}
                  onClick={() => setCursors([...cursors, nameOf(znode.items.at(-1)?.path ?? "")])}
                >
                  {t("Next")}
                </button>
              </nav>
            )}
          </>
        )
      )}
    </>
  );
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** The path, with a link for each segment. */
function Breadcrumbs({ path }: { path: string }) {
  const names = path.split("/").filter((name) => name !== "");
  return (
    <nav class="way" aria-label={t("Path")}>
      <a href={link("coordination", "znodes")} aria-label={t("Root")}>
        /
      </a>
      {names.map((name, at) => {
        const here = "/" + names.slice(0, at + 1).join("/");
        return (
          <span key={here}>
            {at > 0 && <span class="faint">/</span>}
            <a href={link("coordination", "znodes", here)} aria-current={at === names.length - 1 ? "page" : undefined}>
              <Text value={name} />
            </a>
          </span>
        );
      })}
    </nav>
  );
}

function Details({ znode }: { znode: Znode }) {
  return (
    <dl class="panel details connection">
      <Detail name={t("Data")}>{t("{size}, version {count}", { size: bytes(znode.bytes), count: count(znode.version) })}</Detail>
      <Detail name={t("Created")}>{znode.createdMs === 0 ? t("with the tree") : dateTime(znode.createdMs)}</Detail>
      <Detail name={t("Modified")}>{znode.changedMs === 0 ? t("never") : t("{time}, {duration} ago", { time: dateTime(znode.changedMs), duration: ago(Date.now() - znode.changedMs) })}</Detail>
      <Detail name="czxid, mzxid">{`${znode.czxid}, ${znode.mzxid}`}</Detail>
      <Detail name={t("Watched by")}>{pluralize(znode.watchers, "client")}</Detail>
      <Detail name={t("Lifetime")}>
        <Lifetime znode={znode} />
      </Detail>
      <Detail name="ACL">
        {znode.access.map((each, at) => (
          <div key={at}>
            <Text value={each.scheme + ":" + each.id} /> <span class="faint">{describePermissions(each.permissions)}</span>
          </div>
        ))}
      </Detail>
    </dl>
  );
}

function Detail({ name, children }: { name: string; children: preact.ComponentChildren }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function describePermissions(permissions: number): string {
  const all = PERMISSIONS.filter((_, bit) => (permissions & (1 << bit)) !== 0);
  return all.length === PERMISSIONS.length ? t("all") : all.join(", ") || t("none");
}

function Lifetime({ znode }: { znode: ZnodeSummary }) {
  if (znode.session !== undefined) {
    return (
      <>
        {tx("until session {link} ends", { link: <a href={link("coordination", "sessions", znode.session)}>{znode.session}</a> })}
      </>
    );
  }
  if (znode.container) {
    return <>{t("until its last child is deleted")}</>;
  }
  return znode.ttlMs === undefined ? <>{t("until it is deleted")}</> : <>{t("{duration} after its last change", { duration: span(znode.ttlMs) })}</>;
}

function Data({ znode }: { znode: Znode }) {
  const [asStored, setAsStored] = useState(false);
  const text = znode.text ?? znode.base64 ?? "";
  if (text === "") {
    return null;
  }
  const json = znode.text === undefined ? null : indented(znode.text);
  return (
    <section class="panel data">
      <h2>
        {znode.text === undefined ? t("Data in base64") : t("Data")}
        {json !== null && (
          <button type="button" class="inline" aria-pressed={asStored} onClick={() => setAsStored(!asStored)}>
            {t("Raw")}
          </button>
        )}
      </h2>
      <Payload value={asStored || json === null ? text : json} max={SHOWN_CHARACTERS} />
    </section>
  );
}

function Children({ items }: { items: ZnodeSummary[] }) {
  return (
    <div class="panel scroll">
      <table class="stacks" onKeyDown={onRowKeyDown}>
        <thead>
          <tr>
            <th scope="col">{t("Name")}</th>
            <th scope="col">{t("Ephemeral owner")}</th>
            <th scope="col" class="number">{t("Children")}</th>
            <th scope="col" class="number">{t("Data")}</th>
            <th scope="col" class="number">{t("Modified")}</th>
          </tr>
        </thead>
        <tbody>
          {items.map((each) => (
            <tr key={each.path}>
              <th scope="row" class="name">
                <a data-row class="row" href={link("coordination", "znodes", each.path)}>
                  <Text value={nameOf(each.path)} />
                </a>
                {each.container && <span class="tag">{t("container")}</span>}
                {each.ttlMs !== undefined && <span class="tag">TTL</span>}
              </th>
              <td class={each.session === undefined ? "nil" : ""}>
                {each.session !== undefined && <a href={link("coordination", "sessions", each.session)}>{each.session}</a>}
              </td>
              <td class={each.children === 0 ? "number nil" : "number"} data-label={t("children")}>{count(each.children)}</td>
              <td class={each.bytes === 0 ? "number nil" : "number"} data-label={t("data")}>{bytes(each.bytes)}</td>
              <td class="number" data-label={t("modified")}>{each.changedMs === 0 ? "–" : t("{duration} ago", { duration: ago(Date.now() - each.changedMs) })}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
