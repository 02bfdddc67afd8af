import { useEffect, useState } from "preact/hooks";
import { api, ApiError } from "./api";
import { errorMessage } from "./dialog";
import { t, tx } from "./i18n";
import { live } from "./live";
import { beginSingleSignOn, takeSingleSignOnFailure } from "./single-sign-on";

/** The sign-in form, shown when the node requires authentication. */
export function SignIn() {
  const [problem, setProblem] = useState(takeSingleSignOnFailure);
  const [busy, setBusy] = useState(false);
  const [hasSingleSignOn, setHasSingleSignOn] = useState(false);
  useEffect(() => {
    api.signInMethods().then(
      (methods) => setHasSingleSignOn(methods.singleSignOn),
      () => setProblem(t("The node is not responding.")),
    );
  }, []);
  const submit = async (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    setBusy(true);
    try {
      await live.signIn(String(fields.get("user")), String(fields.get("password")));
    } catch (failure) {
      setProblem(
        !(failure instanceof ApiError)
          ? t("The node is not responding.")
          : failure.code === "credentials"
            ? t("Incorrect user name or password.")
            : failure.message,
      );
      setBusy(false);
    }
  };
  return (
    <form class="panel signin" onSubmit={submit}>
      <h1>{t("Sign in")}</h1>
      {hasSingleSignOn && (
        <button type="button" onClick={() => beginSingleSignOn().catch((failure: unknown) => setProblem(errorMessage(failure)))}>
          {t("Use single sign-on")}
        </button>
      )}
      <label>
        {t("User")}
        <input name="user" autocomplete="username" required autofocus />
      </label>
      <label>
        {t("Password")}
        <input name="password" type="password" autocomplete="current-password" required />
      </label>
      {problem && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      <button type="submit" disabled={busy}>
        {t("Sign in")}
      </button>
      <p class="faint">
        {tx("An admin creates users with {code}", { code: <code>mainstay user create NAME</code> })}
      </p>
    </form>
  );
}
