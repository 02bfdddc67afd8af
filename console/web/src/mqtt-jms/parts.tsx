import type { ComponentChildren, ComponentType } from "preact";
import { useState } from "preact/hooks";
import { CursorTable } from "../cursor-table";
import type { Column } from "../data-table";
import { Dialog } from "../dialog";
import { linkBack, rememberViewAs, setViewParams, useHashLocation } from "../hash-router";
import { t } from "../i18n";
import { live, useLive } from "../live";
import { Tabs } from "../page-parts";
import { VhostSelector } from "../paging";
import { type Content, WholePayload } from "../payload-viewer";
import { usePolled } from "../polling";
import { Search } from "../search";
import { StatusMessage } from "../status-message";
import { plainText, Text } from "../text";

const POLL_INTERVAL_MS = 2_000;
const SCAN_INTERVAL_MS = 30_000;
const MAX_START_LENGTH = 2_000;

export interface Tab {
  name: string;
  title: string;
  List: ComponentType<{ vhost: string }>;
  /** Whether it shows messages, which only operators may read. */
  hasMessages?: boolean;
}

/** A page with the path `tab/vhost`. */
export function ProtocolPage({ title, tabs, names }: { title: string; tabs: [Tab, ...Tab[]]; names: string[] }) {
  const page = title.toLowerCase();
  const offered = tabs.filter((tab) => !tab.hasMessages || live.canWrite);
  const { name, List } = offered.find((tab) => tab.name === names[0]) ?? tabs[0];
  const vhost = names[1] || live.defaultVhost;
  rememberViewAs(page, name, vhost);
  return (
    <>
      <div class="title">
        <h1>{title}</h1>
        <VhostSelector page={[page, name]} vhost={vhost} />
      </div>
      <Tabs titles={Object.fromEntries(offered.map((tab) => [tab.name, tab.title]))} current={name} href={(tab) => linkBack(page, tab, vhost)} />
      <List key={vhost} vhost={vhost} />
    </>
  );
}

interface Deletion<T> {
  texts: { title: string; button: (name: string) => string; question: (name: ComponentChildren) => ComponentChildren; done: (name: string) => string };
  nameOf: (item: T) => string;
  /** The consequences of deleting an item. */
  warning: string;
  remove: (item: T) => Promise<unknown>;
}

/** Returns a column of delete buttons, their dialog, and an epoch that increases with each deletion. */
export function useDeletion<T>({ texts, nameOf, warning, remove }: Deletion<T>) {
  useLive();
  const [selected, setSelected] = useState<T | null>(null);
  const [epoch, setEpoch] = useState(0);
  const [statusText, setStatusText] = useState("");
  const button = (item: T) => (
    <button type="button" class="danger" aria-label={texts.button(plainText(nameOf(item)))} onClick={() => setSelected(item)}>{t("Delete…")}</button>
  );
  const run = async (item: T) => {
    await remove(item);
    setStatusText(texts.done(plainText(nameOf(item))));
    setEpoch((n) => n + 1);
  };
  const dialog = (
    <>
      <StatusMessage text={statusText} />
      {selected !== null && (
        <Dialog title={texts.title} action={t("Delete")} danger close={() => setSelected(null)} run={() => run(selected)}>
          <p>{texts.question(<Text value={nameOf(selected)} />)} {warning}</p>
        </Dialog>
      )}
    </>
  );
  const actions: Column<T>[] = live.canWrite ? [{ title: "", cell: button }] : [];
  return { actions, dialog, epoch };
}

interface CursorListProps<T> extends Deletion<T> {
  read: (cursor: string, find: string) => Promise<{ items: T[]; cursor?: string }>;
  columns: Column<T>[];
  /** Present if the list can be searched. */
  search?: { label: string; noMatch: string; isScan?: boolean };
  empty: string;
}

/** A list that is paged by cursor, and whose items can be deleted. */
export function CursorList<T>({ read, columns, search, empty, ...deletion }: CursorListProps<T>) {
  const find = useHashLocation().params.get("find") ?? "";
  const [paging, setPaging] = useState({ find, cursors: [] as string[] });
  const cursors = paging.find === find ? paging.cursors : [];
  const { actions, dialog, epoch } = useDeletion(deletion);
  const cursor = cursors[0] ?? "";
  const { value: page, notFound, problem } = usePolled(JSON.stringify([cursor, find]), () => read(cursor, find), epoch, find !== "" && search?.isScan ? SCAN_INTERVAL_MS : POLL_INTERVAL_MS);
  return (
    <>
      {search !== undefined && <div class="title toolbar"><Search label={search.label} value={find} onInput={(text) => setViewParams({ find: text }, false)} /></div>}
      {dialog}
      {notFound || problem !== "" ? (
        <p class="panel notice">{notFound ? t("This virtual host does not exist.") : problem}</p>
      ) : (
        page !== null && <CursorTable page={page} columns={[...columns, ...actions]} empty={find === "" || search === undefined ? empty : search.noMatch} cursors={cursors} setCursors={(next) => setPaging({ find, cursors: next })} />
      )}
    </>
  );
}

/** @param load reads the whole payload, if the list can */
export function PayloadStart({ of, load }: { of: Content; load?: () => Promise<Content> }) {
  const [isOpen, setOpen] = useState(false);
  if (isOpen && load !== undefined) {
    return <WholePayload title={t("Payload")} start={of} load={load} />;
  }
  return (
    <>
      <code><Text value={of.payload + (of.truncated ? "…" : "")} max={MAX_START_LENGTH} /></code>
      {of.encoding === "base64" && <span class="tag">base64</span>}
      {load !== undefined && <> <button type="button" class="inline" onClick={() => setOpen(true)}>{t("View")}</button></>}
    </>
  );
}
