import { useState } from "preact/hooks";
import { ApiError } from "./api";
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
          ? "The node is not responding."
          : failure.status === 401
            ? "Incorrect user name or password."
            : failure.message,
      );
      setBusy(false);
    }
  };
  return (
    <form class="panel signin" onSubmit={submit}>
      <h1>Sign in</h1>
      <label>
        User
        <input name="user" autocomplete="username" required autofocus />
      </label>
      <label>
        Password
        <input name="password" type="password" autocomplete="current-password" required />
      </label>
      {problem && (
        <p class="bad" role="alert">
          {problem}
        </p>
      )}
      <button type="submit" disabled={busy}>
        Sign in
      </button>
      <p class="faint">
        An admin creates users with <code>mainstay user create NAME</code>
      </p>
    </form>
  );
}
