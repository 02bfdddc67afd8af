import { useState } from "preact/hooks";
import { documentApi } from "../api/documents";
import type { DocumentVersion } from "../api/schema";
import { type Column, PolledList, RowLink } from "../data-table";
import { bytes, dateTime } from "../format";
import { link } from "../hash-router";
import { live, useLive } from "../live";
import { StatusMessage } from "../status-message";
import { Text } from "../text";
import { ExportDialog, ImportDialog } from "./archive";
import { DocumentPage } from "./document";
import { DocumentEditor } from "./editor";

const COLUMNS: Column<DocumentVersion>[] = [
  {
    title: "Document",
    sort: "name",
    kind: "name",
    cell: (each) => (
      <>
        <RowLink href={link("documents", each.group, each.name)} name={each.name} />
        {each.grayVersions > 0 && <span class="tag warn">gray release</span>}
        {each.description !== "" && <small class="below"><Text value={each.description} max={100} /></small>}
      </>
    ),
  },
  { title: "Group", sort: "group", kind: "name", cell: (each) => <Text value={each.group} /> },
  { title: "Type", cell: (each) => <Text value={each.type} max={20} /> },
  { title: "Changed", sort: "timeMs", cell: (each) => dateTime(each.timeMs) },
  { title: "Size", sort: "bytes", kind: "number", cell: (each) => bytes(each.bytes, (n) => String(Math.round(n))) },
  { title: "Revision", sort: "revision", kind: "number", cell: (each) => each.revision },
];

/** Lists the configuration documents, or shows one. */
export function Documents({ names: [group, name, tab = ""] }: { names: string[] }) {
  useLive();
  return group && name ? <DocumentPage key={group + "/" + name} id={{ group, name }} tab={tab} /> : <List />;
}

function List() {
  const [openDialog, setOpenDialog] = useState<"" | "new" | "import" | "export">("");
  const [message, setMessage] = useState("");
  const close = () => setOpenDialog("");
  return (
    <>
      <div class="title"><h1>Documents</h1></div>
      <StatusMessage text={message} />
      <PolledList noun="document" read={documentApi.list} columns={COLUMNS} keyOf={(each) => each.group + "/" + each.name} empty="No documents. Applications read their configuration from documents, with a client of Nacos, Spring Cloud Config, Apollo or Mainstay.">
        {live.canWrite && (
          <>
            <button type="button" onClick={() => setOpenDialog("import")}>Import…</button>
            <button type="button" onClick={() => setOpenDialog("export")}>Export…</button>
            <button type="button" onClick={() => setOpenDialog("new")}>New document…</button>
          </>
        )}
      </PolledList>
      {openDialog === "new" && <DocumentEditor base={null} isGray={false} close={close} />}
      {openDialog === "import" && <ImportDialog close={close} onImported={setMessage} />}
      {openDialog === "export" && <ExportDialog close={close} />}
    </>
  );
}
