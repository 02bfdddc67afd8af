import { documentApi, type DocumentId } from "../api/documents";
import type { DocumentClient } from "../api/schema";
import { type Column, DataTable } from "../data-table";
import { count, pluralize } from "../format";
import { useListControls } from "../paging";
import { usePolled } from "../polling";
import { Search } from "../search";
import { Text } from "../text";
import { formatLabels } from "./editor";

const POLL_INTERVAL_MS = 2_000;

const COLUMNS: Column<DocumentClient>[] = [
  { title: "Address", sort: "address", cell: (each) => <Text value={each.address} /> },
  { title: "Application", sort: "application", kind: "name", cell: (each) => each.application && <Text value={each.application} /> },
  { title: "Status", sort: "current", cell: (each) => (each.current ? <span class="status ok">up to date</span> : <span class="status warn">outdated</span>) },
  { title: "Has revision", sort: "revision", cell: (each) => each.revision || <span class="faint">unknown</span> },
  { title: "Version", sort: "gray", cell: (each) => <Text value={each.gray ? "gray: " + each.gray : "main"} /> },
  { title: "Labels", kind: "name", cell: (each) => formatLabels(each.labels) && <Text value={formatLabels(each.labels)} max={80} /> },
  { title: "Protocol", sort: "protocol", cell: (each) => each.protocol },
  { title: "Node", sort: "node", cell: (each) => <Text value={each.node} /> },
];

/** Shows which client has which version, outdated ones first. */
export function DocumentClients({ id }: { id: DocumentId }) {
  const list = useListControls("current");
  const { value: page, problem } = usePolled("clients" + JSON.stringify(list.part), () => documentApi.clients(id, list.part), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title toolbar">
        <p>{page !== null && pluralize(page.listeners, "client") + (page.total < page.listeners ? `, of which ${count(page.total)} are listed` : "")}</p>
        <Search label="Find clients" value={list.part.name} onInput={list.find} />
      </div>
      {page?.unreachableNodes.map((node) => <p key={node} class="banner warn"><Text value={`Node ${node} is unreachable, so its clients are missing.`} /></p>)}
      {problem !== "" || page?.found === 0 ? (
        <p class="panel notice">{problem || "No listening client was found. Clients that only read the document are not listed."}</p>
      ) : (
        page !== null && <DataTable page={page} list={list} columns={COLUMNS} keyOf={(each) => page.items.indexOf(each)} />
      )}
    </>
  );
}
