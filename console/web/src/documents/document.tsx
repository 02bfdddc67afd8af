import { useState } from "preact/hooks";
import { documentApi, type DocumentId } from "../api/documents";
import type { DocumentVersion } from "../api/schema";
import { Dialog } from "../dialog";
import { dateTime } from "../format";
import { link, linkBack } from "../hash-router";
import { t, tx } from "../i18n";
import { live } from "../live";
import { Facts, ResourceHeading, Tabs } from "../page-parts";
import { usePolled } from "../polling";
import { saveFile } from "../save-file";
import { Text, plainText } from "../text";
import { DocumentClients } from "./clients";
import { VersionDiff } from "./diff";
import { DocumentEditor, formatLabels } from "./editor";
import { toEditable } from "./encoding";
import { HighlightedContent, syntaxOf } from "./highlight";
import { authorOf, DocumentHistory } from "./history";

const POLL_INTERVAL_MS = 2_000;
const TABS = { "": t("Content"), history: t("History"), clients: t("Clients") };

/** An open dialog. It keeps the revisions that the user saw, whatever later polls return. */
interface Action {
  kind: "edit" | "gray" | "promote" | "end" | "rollback" | "restore" | "delete";
  version: DocumentVersion;
  mainRevision: number;
  /** That of the current version with the same gray name, or of the main one; 0 if there is none. */
  currentRevision: number;
}

type OpenAction = (kind: Action["kind"], version: DocumentVersion) => void;

export function DocumentPage({ id, tab }: { id: DocumentId; tab: string }) {
  const [epoch, setEpoch] = useState(0);
  const [action, setAction] = useState<Action | null>(null);
  const { value: versions, notFound, problem } = usePolled("history", () => documentApi.history(id), epoch, POLL_INTERVAL_MS);
  const current = versions?.filter((each) => each.current) ?? [];
  const main = current.find((each) => each.gray === undefined);
  const mainRevision = main?.revision ?? 0;
  const open: OpenAction = (kind, version) => setAction({ kind, version, mainRevision, currentRevision: current.find((each) => each.gray?.name === version.gray?.name)?.revision ?? 0 });
  const close = () => {
    setAction(null);
    setEpoch(epoch + 1);
  };
  return (
    <>
      <ResourceHeading name={`${id.group} / ${id.name}`} up={linkBack("documents")} upLabel={t("All documents")}>
        {live.canWrite && main !== undefined && <button type="button" class="danger" onClick={() => open("delete", main)}>{t("Delete…")}</button>}
      </ResourceHeading>
      <Tabs titles={TABS} current={tab} href={(each) => link("documents", id.group, id.name, each)} />
      {tab === "clients" ? (
        <DocumentClients id={id} />
      ) : notFound || problem !== "" ? (
        <p class="panel notice">{problem || t("This document does not exist.")}</p>
      ) : versions === null ? null : tab === "history" ? (
        <DocumentHistory key={versions[0]?.revision} versions={versions} rollBack={(to) => open(to.gray === undefined ? "rollback" : "restore", to)} />
      ) : current.length === 0 ? (
        <p class="panel notice">{t("This document was deleted. You can restore it from its history.")}</p>
      ) : (
        [...current.filter((each) => each !== main), ...(main ? [main] : [])].map((each) => <CurrentVersion key={each.revision} version={each} mainRevision={mainRevision} open={open} />)
      )}
      {action !== null && <ActionDialog {...action} close={close} />}
    </>
  );
}

const optional = (value = "") => value !== "" && <Text value={value} />;

function CurrentVersion({ version, mainRevision, open }: { version: DocumentVersion; mainRevision: number; open: OpenAction }) {
  const { value: full, problem } = usePolled("content", async () => (live.canWrite ? documentApi.version(version) : null), 0);
  const { gray } = version;
  const { original, text, ending, hasMark } = toEditable(full?.content ?? "");
  const isEncrypted = Boolean(full?.encryptedDataKey);
  return (
    <section class="document-version">
      <div class="title">
        <h2>{gray ? <>{tx("Gray version {name}", { name: <Text value={gray.name} /> })}</> : t("Main version")}</h2>
        {full !== null && (
          <div class="buttons">
            <button type="button" onClick={() => saveFile(version.name, new Blob([original], { type: "application/octet-stream" }))}>{t("Download")}</button>
            <button type="button" disabled={isEncrypted} onClick={() => open("gray", full)}>{gray ? t("Change…") : t("Gray release…")}</button>
            {gray && <button type="button" onClick={() => open("end", full)}>{t("End…")}</button>}
            {gray && <button type="button" class="primary" onClick={() => open("promote", full)}>{t("Promote…")}</button>}
            {!gray && <button type="button" class="primary" disabled={isEncrypted} onClick={() => open("edit", full)}>{t("Edit…")}</button>}
          </div>
        )}
      </div>
      <Facts
        values={{
          [t("Revision")]: version.revision,
          [t("time|Published")]: <>{dateTime(version.timeMs)}<small class="below"><Text value={authorOf(version)} /></small></>,
          [t("Format")]: <Text value={[version.type, full && (ending === "mixed" ? t("mixed") : ending), hasMark && t("byte order mark"), isEncrypted && t("encrypted by its client")].filter(Boolean).join(", ")} />,
          [t("Addresses")]: optional(gray?.addresses.join(", ")),
          [t("Labels")]: optional(formatLabels(gray?.labels ?? {})),
          [t("Description")]: !gray && optional(version.description),
          [t("Application")]: !gray && optional(version.application),
          [t("Tags")]: !gray && optional(version.tags),
          MD5: full !== null && <code>{full.md5}</code>,
        }}
      />
      {full === null ? (
        <p class="panel notice">{live.canWrite ? problem || t("Loading…") : t("Contents can hold passwords, so only operators see them.")}</p>
      ) : gray ? (
        <VersionDiff to={version} from={mainRevision} />
      ) : (
        <HighlightedContent text={text} syntax={isEncrypted ? "" : syntaxOf(version.type, version.name)} />
      )}
    </section>
  );
}

/** Opens an earlier gray version in the editor, with its rule. The main version stays. */
function RestoreGray({ version, seenRevision, close }: { version: DocumentVersion; seenRevision: number; close: () => void }) {
  const { value: full, problem, notFound } = usePolled("restored", () => documentApi.version(version), 0);
  if (notFound || problem !== "") {
    return <p class="panel notice">{problem || t("This document does not exist.")}</p>;
  }
  return full && <DocumentEditor base={full} isGray seenRevision={seenRevision} close={close} />;
}

function ActionDialog({ kind, version, mainRevision, currentRevision, close }: Action & { close: () => void }) {
  const grayName = plainText(version.gray?.name ?? "");
  switch (kind) {
    case "edit":
    case "gray":
      return <DocumentEditor base={version} isGray={kind === "gray"} seenRevision={currentRevision} close={close} />;
    case "restore":
      return <RestoreGray version={version} seenRevision={currentRevision} close={close} />;
    case "promote":
      return (
        <Dialog title={t("Promote gray version {grayName}", { grayName })} action={t("Promote")} wide close={close} run={() => documentApi.promote(version, mainRevision)}>
          <p>{t("It replaces the main version, whose clients get these changes.")}</p>
          <VersionDiff to={version} from={mainRevision} />
        </Dialog>
      );
    case "rollback":
      return (
        <Dialog title={t("Roll back to revision {revision}", { revision: version.revision })} action={t("Roll back")} danger wide close={close} run={() => documentApi.rollBack(version, mainRevision)}>
          <p>{t("The main version gets these changes as a new revision, so this can be undone. Gray versions stay.")}</p>
          <VersionDiff to={version} from={mainRevision} />
        </Dialog>
      );
    case "end":
      return (
        <Dialog title={t("End gray version {grayName}", { grayName })} action={t("End")} danger close={close} run={() => documentApi.endGray(version)}>
          <p>{mainRevision === 0 ? t("There is no main version, so its clients lose the document.") : t("Its clients return to the main version.")}</p>
        </Dialog>
      );
    case "delete":
      return (
        <Dialog title={t("Delete {name}", { name: plainText(version.name) })} action={t("Delete")} danger close={close} run={() => documentApi.remove(version, mainRevision)}>
          <p>{t("Clients lose the document and its gray versions. You can restore it while its history is retained.")}</p>
        </Dialog>
      );
  }
}
