import { useState } from "preact/hooks";
import { documentApi } from "../api/documents";
import type { DocumentVersion } from "../api/schema";
import { type Column, PolledList, RowLink } from "../data-table";
import { bytes, dateTime, pluralize } from "../format";
import { link } from "../hash-router";
import { t } from "../i18n";
import { live, useLive } from "../live";
import { StatusMessage } from "../status-message";
import { Text } from "../text";
import { ExportDialog, ImportDialog } from "./archive";
import { DocumentPage } from "./document";
import { DocumentEditor } from "./editor";

const COLUMNS: Column<DocumentVersion>[] = [
  {
    title: t("Document"),
    sort: "name",
    kind: "name",
    cell: (each) => (
      <>
        <RowLink href={link("documents", each.group, each.name)} name={each.name} />
        {each.grayVersions > 0 && <span class="tag warn">{t("gray release")}</span>}
        {each.description !== "" && <small class="below"><Text value={each.description} max={100} /></small>}
      </>
    ),
  },
  { title: t("Group"), sort: "group", kind: "name", cell: (each) => <Text value={each.group} /> },
  { title: t("Type"), cell: (each) => <Text value={each.type} max={20} /> },
  { title: t("Changed"), sort: "timeMs", cell: (each) => dateTime(each.timeMs) },
  { title: t("Size"), sort: "bytes", kind: "number", cell: (each) => bytes(each.bytes, (n) => String(Math.round(n))) },
  { title: t("Revision"), sort: "revision", kind: "number", cell: (each) => each.revision },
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
      <div class="title"><h1>{t("Documents")}</h1></div>
      <StatusMessage text={message} />
      <PolledList total={(n) => pluralize(n, "document")} search={t("Find documents")} noMatch={t("No document matches the search.")} read={documentApi.list} columns={COLUMNS} keyOf={(each) => each.group + "/" + each.name} empty={t("No documents. Applications read their configuration from documents, with a client of Nacos, Spring Cloud Config, Apollo or Mainstay.")}>
        {live.canWrite && (
          <>
            <button type="button" onClick={() => setOpenDialog("import")}>{t("Import…")}</button>
            <button type="button" onClick={() => setOpenDialog("export")}>{t("Export…")}</button>
            <button type="button" onClick={() => setOpenDialog("new")}>{t("New document…")}</button>
          </>
        )}
      </PolledList>
      {openDialog === "new" && <DocumentEditor base={null} isGray={false} close={close} />}
      {openDialog === "import" && <ImportDialog close={close} onImported={setMessage} />}
      {openDialog === "export" && <ExportDialog close={close} />}
    </>
  );
}
