import { useState } from "preact/hooks";
import { api, type ImportResult } from "./api";
import { Dialog, errorMessage } from "./dialog";
import { bytes, count, pluralize } from "./format";
import { live } from "./live";
import { saveFile } from "./save-file";
import { Text } from "./text";

/** Exports and imports users and topology as a RabbitMQ definitions file. */
export function Definitions() {
  const [file, setFile] = useState<File | null>(null);
  const [loaded, setLoaded] = useState<ImportResult | null>(null);
  const [problem, setProblem] = useState("");
  const save = async () => {
    try {
      const text = JSON.stringify(await api.definitions(), null, 2);
      saveFile(`${live.overview?.node ?? "mainstay"}-definitions.json`, new Blob([text], { type: "application/json" }));
      setProblem("");
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  return (
    <>
      <p class="lead">
        A definitions file contains users, virtual hosts, permissions, policies, exchanges, queues and bindings in
        RabbitMQ's format. It does not contain messages or the registry.
      </p>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      <div class="columns">
        <section class="panel plain-form" aria-label="Export">
          <h2>Export</h2>
          <p>The file contains password hashes. Protect it like a password.</p>
          <div class="buttons">
            <button type="button" onClick={() => void save()}>
              Download file
            </button>
          </div>
        </section>
        <section class="panel plain-form" aria-label="Import">
          <h2>Import</h2>
          <p>Accepts a file from RabbitMQ or Mainstay. Its items are created or updated; nothing is deleted.</p>
          <label>
            <span>File</span>
            <input
              type="file"
              name="definitions"
              accept=".json,application/json"
              onChange={(event) => {
                setFile(event.currentTarget.files?.[0] ?? null);
                // Clear the input, so that selecting the same file again fires a change event.
                event.currentTarget.value = "";
              }}
            />
          </label>
        </section>
      </div>
      {loaded !== null && <ImportSummary loaded={loaded} />}
      {file !== null && (
        <Dialog
          title="Import definitions"
          action="Import"
          danger
          close={() => setFile(null)}
          run={async () => {
            setLoaded(await api.loadDefinitions(file));
          }}
        >
          <p>
            <Text value={file.name} />, {bytes(file.size)}. The file overwrites the passwords and permissions of
            existing users, and the settings of existing policies, that have the same names.
          </p>
        </Dialog>
      )}
    </>
  );
}

function ImportSummary({ loaded: { items, leftOut, refused } }: { loaded: ImportResult }) {
  return (
    <section class="came" role="status" aria-label="Import result">
      <h2>
        {count(items - refused.length)} of {pluralize(items, "item")} imported
      </h2>
      <MessageList title="Rejected" of={refused} />
      <MessageList title="Skipped: no equivalent in Mainstay" of={leftOut} />
    </section>
  );
}

function MessageList({ title, of }: { title: string; of: string[] }) {
  return of.length === 0 ? null : (
    <div class="panel notice">
      <strong>{title}</strong>
      <ul>
        {of.map((each, at) => (
          <li key={at}>
            <Text value={each} />
          </li>
        ))}
      </ul>
    </div>
  );
}
