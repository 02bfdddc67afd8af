import { useState } from "preact/hooks";
import { documentApi } from "../api/documents";
import type { ImportedDocuments } from "../api/schema";
import { Dialog } from "../dialog";
import { count } from "../format";
import { Check, Choice, Field, textOf } from "../forms";
import { fromNode, t } from "../i18n";
import { live } from "../live";
import { saveFile } from "../save-file";
import { Payload } from "../text";

const OUTCOMES = ["updated", "created", "skipped", "unchanged"] as const;
const MAX_LISTED_CHARACTERS = 100_000;

const summaryOf = (result: ImportedDocuments) =>
  t("{updated} updated, {created} created, {skipped} skipped, {unchanged} unchanged", { updated: count(result.updated.length), created: count(result.created.length), skipped: count(result.skipped.length), unchanged: count(result.unchanged.length) });

/** Imports a zip file after a dry run. */
export function ImportDialog({ close, onImported }: { close: () => void; onImported: (message: string) => void }) {
  const [reviewed, setReviewed] = useState<{ request: string; result: ImportedDocuments } | null>(null);
  const submit = async (fields: FormData) => {
    const zip = fields.get("zip") as File;
    const request = JSON.stringify([zip.name, zip.lastModified, ...fields]);
    const isDryRun = reviewed?.request !== request;
    const result = await documentApi.importZip(zip, textOf(fields, "onConflict"), fields.has("skipCheck"), isDryRun);
    if (isDryRun) {
      setReviewed({ request, result });
    } else {
      onImported(t("Imported: {result}.", { result: summaryOf(result) }));
    }
    return !isDryRun;
  };
  return (
    <Dialog title={t("Import documents")} action={reviewed === null ? t("Review") : t("Import")} close={close} run={submit}>
      <div class="stack" onChange={() => setReviewed(null)}>
        <label><span>{t("Zip file from Nacos or Mainstay")}</span><input type="file" name="zip" accept=".zip" required /></label>
        <Choice label={t("If a document exists and differs")} name="onConflict" value="abort" choices={{ abort: t("import nothing"), skip: t("skip it"), overwrite: t("overwrite it") }} />
        <Check label={t("Accept syntax errors")} name="skipCheck" />
      </div>
      {reviewed !== null && (
        <>
          <p role="status">{t("Dry run: {result}.", { result: summaryOf(reviewed.result) })}</p>
          <Payload value={OUTCOMES.flatMap((each) => reviewed.result[each].map((path) => fromNode(each).padEnd(10) + path)).join("\n")} max={MAX_LISTED_CHARACTERS} />
        </>
      )}
    </Dialog>
  );
}

async function exportZip(fields: FormData) {
  saveFile(`${live.namespace}-documents.zip`, await documentApi.exportZip(textOf(fields, "group").trim()));
}

export function ExportDialog({ close }: { close: () => void }) {
  return (
    <Dialog title={t("Export documents")} action={t("Download")} close={close} run={exportZip}>
      <p>{t("The zip file has the main versions of this namespace in Nacos's format, including any passwords in them.")}</p>
      <Field label={t("Group")} name="group" placeholder={t("all groups")} />
    </Dialog>
  );
}
