import { useState } from "preact/hooks";
import { api } from "./api";
import { Field } from "./forms";
import { t, verbatim } from "./i18n";
import { usePolled } from "./polling";
import { plainText } from "./text";

/** The field for a user's home. The node creates a missing namespace, so a new name must be confirmed. */
export function HomeField({ value = "", note }: { value?: string; note: string }) {
  const [typed, setTyped] = useState(value);
  const { value: existing } = usePolled("namespaces", api.createdNamespaces, 0);
  return (
    <>
      <Field label={t("Home namespace")} name="home" value={value} placeholder={verbatim("default")} suggestions={existing ?? []} note={note} onInput={setTyped} />
      {!["", "default", value, ...(existing ?? [])].includes(typed) && (
        <label key={typed} class="check">
          <input type="checkbox" name="createHome" required /> {t("The namespace {name} does not exist. Create it.", { name: plainText(typed) })}
        </label>
      )}
    </>
  );
}
