import { useState } from "preact/hooks";
import { api } from "./api";
import { errorMessage } from "./dialog";
import { Field, textOf, NewPassword, newPasswordOf } from "./forms";
import { t } from "./i18n";
import { live } from "./live";
import { StatusMessage } from "./status-message";

/** The form for changing the signed-in user's password. */
export function Account() {
  const [statusText, setStatusText] = useState("");
  const [problem, setProblem] = useState("");
  const submit = async (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const form = event.currentTarget;
    const fields = new FormData(form);
    setProblem("");
    try {
      const user = live.session?.user ?? "";
      await api.changePassword(user, newPasswordOf(fields), textOf(fields, "current"));
      form.reset();
      if (live.session?.session) {
        // Changing the password ended the previous session.
        await live.signIn(user, textOf(fields, "password"));
      }
      setStatusText(t("Password changed. Your tokens remain valid."));
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  if (/^(?:oidc|ldap|client):/.test(live.session?.user ?? "")) {
    return <p class="faint">{t("Your identity provider manages your password.")}</p>;
  }
  return (
    <>
      <StatusMessage text={statusText} />
      <form class="panel plain-form" onSubmit={submit}>
        <Field label={t("Current password")} name="current" type="password" required />
        <NewPassword label={t("New password")} />
        {problem !== "" && (
          <p class="bad" role="alert">
            {problem}
          </p>
        )}
        <div class="buttons">
          <button type="submit" class="primary">
            {t("Change password")}
          </button>
        </div>
      </form>
    </>
  );
}
