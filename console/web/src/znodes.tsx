import { useEffect, useState } from "preact/hooks";
import { link } from "./hash-router";
import { api, ZNODE_PAGE_SIZE, type ZnodeSummary, type Znode } from "./api";
import { ago, bytes, count, pluralize, dateTime, span } from "./format";
import { usePolled } from "./polling";
import { indented } from "./json";
import { live } from "./live";
import { onRowKeyDown } from "./search";
import { Payload, Text } from "./text";
import { ZnodeActions } from "./znode-actions";

const POLL_INTERVAL_MS = 2_000;
const SHOWN_CHARACTERS = 64_000;
const PERMISSIONS = ["read", "write", "create", "delete", "admin"];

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
        <p class="panel notice">This znode does not exist.</p>
      ) : problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        znode !== null && (
          <>
            <Details znode={znode} />
            <Data znode={znode} />
            <h2>
              Children<small>{count(znode.children)}</small>
            </h2>
            {znode.items.length === 0 ? (
              <p class="panel notice">{znode.children === 0 ? "None." : "No more children."}</p>
            ) : (
              <Children items={znode.items} />
            )}
            {(cursors.length > 1 || znode.items.length === ZNODE_PAGE_SIZE) && (
              <nav class="pager" aria-label="Pagination">
                <button type="button" disabled={cursors.length === 1} onClick={() => setCursors(cursors.slice(0, -1))}>
                  Previous
                </button>
                <button
                  type="button"
                  disabled={znode.items.length < ZNODE_PAGE_SIZE}
                  onClick={() => setCursors([...cursors, nameOf(znode.items.at(-1)?.path ?? "")])}
                >
                  Next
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
    <nav class="way" aria-label="Path">
      <a href={link("coordination", "znodes")} aria-label="Root">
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
      <Detail name="Data">{`${bytes(znode.bytes)}, version ${count(znode.version)}`}</Detail>
      <Detail name="Created">{znode.createdMs === 0 ? "with the tree" : dateTime(znode.createdMs)}</Detail>
      <Detail name="Modified">{znode.changedMs === 0 ? "never" : `${dateTime(znode.changedMs)}, ${ago(Date.now() - znode.changedMs)} ago`}</Detail>
      <Detail name="czxid, mzxid">{`${znode.czxid}, ${znode.mzxid}`}</Detail>
      <Detail name="Watched by">{pluralize(znode.watchers, "client")}</Detail>
      <Detail name="Lifetime">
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
  return all.length === PERMISSIONS.length ? "all" : all.join(", ") || "none";
}

function Lifetime({ znode }: { znode: ZnodeSummary }) {
  if (znode.session !== undefined) {
    return (
      <>
        until session <a href={link("coordination", "sessions", znode.session)}>{znode.session}</a> ends
      </>
    );
  }
  if (znode.container) {
    return <>until its last child is deleted</>;
  }
  return znode.ttlMs === undefined ? <>until it is deleted</> : <>{span(znode.ttlMs)} after its last change</>;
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
        Data{znode.text === undefined && " in base64"}
        {json !== null && (
          <button type="button" class="inline" aria-pressed={asStored} onClick={() => setAsStored(!asStored)}>
            Raw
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
            <th scope="col">Name</th>
            <th scope="col">Ephemeral owner</th>
            <th scope="col" class="number">Children</th>
            <th scope="col" class="number">Data</th>
            <th scope="col" class="number">Modified</th>
          </tr>
        </thead>
        <tbody>
          {items.map((each) => (
            <tr key={each.path}>
              <th scope="row" class="name">
                <a data-row class="row" href={link("coordination", "znodes", each.path)}>
                  <Text value={nameOf(each.path)} />
                </a>
                {each.container && <span class="tag">container</span>}
                {each.ttlMs !== undefined && <span class="tag">TTL</span>}
              </th>
              <td class={each.session === undefined ? "nil" : ""}>
                {each.session !== undefined && <a href={link("coordination", "sessions", each.session)}>{each.session}</a>}
              </td>
              <td class={each.children === 0 ? "number nil" : "number"} data-label="children">{count(each.children)}</td>
              <td class={each.bytes === 0 ? "number nil" : "number"} data-label="data">{bytes(each.bytes)}</td>
              <td class="number" data-label="modified">{each.changedMs === 0 ? "–" : ago(Date.now() - each.changedMs) + " ago"}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
