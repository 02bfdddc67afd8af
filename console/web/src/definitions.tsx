import { useState } from "preact/hooks";
import { api, type ImportResult } from "./api";
import { Dialog, errorMessage } from "./dialog";
import { bytes, count, pluralize } from "./format";
import { t, tx } from "./i18n";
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
        {t("A definitions file contains users, virtual hosts, permissions, policies, exchanges, queues and bindings in RabbitMQ's format. It does not contain messages or the registry.")}
      </p>
      {problem !== "" && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      <div class="columns">
        <section class="panel plain-form" aria-label={t("Export")}>
          <h2>{t("Export")}</h2>
          <p>{t("The file contains password hashes. Protect it like a password.")}</p>
          <div class="buttons">
            <button type="button" onClick={() => void save()}>
              {t("Download file")}
            </button>
          </div>
        </section>
        <section class="panel plain-form" aria-label={t("Import")}>
          <h2>{t("Import")}</h2>
          <p>{t("Accepts a file from RabbitMQ or Mainstay. Its items are created or updated; nothing is deleted.")}</p>
          <label>
            <span>{t("File")}</span>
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
          title={t("Import definitions")}
          action={t("Import")}
          danger
          close={() => setFile(null)}
          run={async () => {
            setLoaded(await api.loadDefinitions(file));
          }}
        >
          <p>
            {tx("{name}, {size}. The file overwrites the passwords and permissions of existing users, and the settings of existing policies, that have the same names.", { name: <Text value={file.name} />, size: bytes(file.size) })}
          </p>
        </Dialog>
      )}
    </>
  );
}

function ImportSummary({ loaded: { items, leftOut, refused } }: { loaded: ImportResult }) {
  return (
    <section class="came" role="status" aria-label={t("Import result")}>
      <h2>
        {t("{count} of {items} imported", { count: count(items - refused.length), items: pluralize(items, "item") })}
      </h2>
      <MessageList title={t("Rejected")} of={refused} />
      <MessageList title={t("Skipped: no equivalent in Mainstay")} of={leftOut} />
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
