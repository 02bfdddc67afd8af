import { useState } from "preact/hooks";
import { documentApi } from "../api/documents";
import type { ImportedDocuments } from "../api/schema";
import { Dialog } from "../dialog";
import { count } from "../format";
import { Check, Choice, Field, textOf } from "../forms";
import { live } from "../live";
import { saveFile } from "../save-file";
import { Payload } from "../text";

const OUTCOMES = ["updated", "created", "skipped", "unchanged"] as const;
const MAX_LISTED_CHARACTERS = 100_000;

const summaryOf = (result: ImportedDocuments) => OUTCOMES.map((each) => `${count(result[each].length)} ${each}`).join(", ");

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
      onImported(`Imported: ${summaryOf(result)}.`);
    }
    return !isDryRun;
  };
  return (
    <Dialog title="Import documents" action={reviewed === null ? "Review" : "Import"} close={close} run={submit}>
      <div class="stack" onChange={() => setReviewed(null)}>
        <label><span>Zip file from Nacos or Mainstay</span><input type="file" name="zip" accept=".zip" required /></label>
        <Choice label="If a document exists and differs" name="onConflict" value="abort" choices={{ abort: "import nothing", skip: "skip it", overwrite: "overwrite it" }} />
        <Check label="Accept syntax errors" name="skipCheck" />
      </div>
      {reviewed !== null && (
        <>
          <p role="status">Dry run: {summaryOf(reviewed.result)}.</p>
          <Payload value={OUTCOMES.flatMap((each) => reviewed.result[each].map((path) => each.padEnd(10) + path)).join("\n")} max={MAX_LISTED_CHARACTERS} />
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
    <Dialog title="Export documents" action="Download" close={close} run={exportZip}>
      <p>The zip file has the main versions of this namespace in Nacos's format, including any passwords in them.</p>
      <Field label="Group" name="group" placeholder="all groups" />
    </Dialog>
  );
}
