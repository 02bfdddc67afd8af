import { useState } from "preact/hooks";
import { errorMessage } from "./dialog";
import { t } from "./i18n";
import { saveFile } from "./save-file";

/** Saves a value as a file. */
export function DownloadButton({ name, load }: { name: string; load: () => Promise<Blob> }) {
  const [problem, setProblem] = useState("");
  const save = async () => {
    try {
      saveFile(name, new Blob([await load()], { type: "application/octet-stream" }));
      setProblem("");
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  return (
    <>
      <button type="button" onClick={() => void save()}>{t("Download")}</button>
      {problem !== "" && <span class="bad" role="alert">{problem}</span>}
    </>
  );
}
