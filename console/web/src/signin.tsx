import { useState } from "preact/hooks";
import { ApiError } from "./api";
import { t, tx } from "./i18n";
import { live } from "./live";

/** The sign-in form, shown when the node requires authentication. */
export function SignIn() {
  const [problem, setProblem] = useState("");
  const [busy, setBusy] = useState(false);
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
          : failure.status === 401
            ? t("Incorrect user name or password.")
            : failure.message,
      );
      setBusy(false);
    }
  };
  return (
    <form class="panel signin" onSubmit={submit}>
      <h1>{t("Sign in")}</h1>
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
