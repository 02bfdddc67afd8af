import { documentApi, type DocumentId } from "../api/documents";
import type { DocumentClient } from "../api/schema";
import { type Column, DataTable } from "../data-table";
import { count, pluralize } from "../format";
import { t } from "../i18n";
import { useListControls } from "../paging";
import { usePolled } from "../polling";
import { Search } from "../search";
import { Text } from "../text";
import { formatLabels } from "./editor";

const POLL_INTERVAL_MS = 2_000;

const COLUMNS: Column<DocumentClient>[] = [
  { title: t("Address"), sort: "address", cell: (each) => <Text value={each.address} /> },
  { title: t("Application"), sort: "application", kind: "name", cell: (each) => each.application && <Text value={each.application} /> },
  { title: t("Status"), sort: "current", cell: (each) => (each.current ? <span class="status ok">{t("up to date")}</span> : <span class="status warn">{t("outdated")}</span>) },
  { title: t("Has revision"), sort: "revision", cell: (each) => each.revision || <span class="faint">{t("unknown")}</span> },
  { title: t("Version"), sort: "gray", cell: (each) => <Text value={each.gray ? t("gray: {gray}", { gray: each.gray }) : t("main")} /> },
  { title: t("Labels"), kind: "name", cell: (each) => formatLabels(each.labels) && <Text value={formatLabels(each.labels)} max={80} /> },
  { title: t("Protocol"), sort: "protocol", cell: (each) => each.protocol },
  { title: t("Node"), sort: "node", cell: (each) => <Text value={each.node} /> },
];

/** Shows which client has which version, outdated ones first. */
export function DocumentClients({ id }: { id: DocumentId }) {
  const list = useListControls("current");
  const { value: page, problem } = usePolled("clients" + JSON.stringify(list.part), () => documentApi.clients(id, list.part), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title toolbar">
        <p>{page !== null && (page.total < page.listeners ? t("{clients}, of which {count} are listed", { clients: pluralize(page.listeners, "client"), count: count(page.total) }) : pluralize(page.listeners, "client"))}</p>
        <Search label={t("Find clients")} value={list.part.name} onInput={list.find} />
      </div>
      {page?.unreachableNodes.map((node) => <p key={node} class="banner warn"><Text value={t("Node {node} is unreachable, so its clients are missing.", { node })} /></p>)}
      {problem !== "" || page?.found === 0 ? (
        <p class="panel notice">{problem || t("No listening client was found. Clients that only read the document are not listed.")}</p>
      ) : (
        page !== null && <DataTable page={page} list={list} columns={COLUMNS} keyOf={(each) => page.items.indexOf(each)} />
      )}
    </>
  );
}
