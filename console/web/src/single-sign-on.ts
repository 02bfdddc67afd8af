/** The authorization code flow with PKCE. The provider returns the browser to the console's own URL. */
import { api } from "./api";
import { errorMessage, InputError } from "./dialog";
import { hasDraft } from "./draft";
import { t } from "./i18n";

const STORAGE_KEY = "mainstay-single-sign-on";

/** What this tab remembers while it is at the provider. */
interface PendingSignIn {
  state: string;
  verifier: string;
  hash: string;
  /** Whether it signs in for another tab, which keeps a draft. */
  isExtraTab: boolean;
}

let failure = "";

const redirectUri = () => location.origin + location.pathname;

/** Leaves the console for the provider. A page with a draft stays, and opens another tab. */
export async function beginSingleSignOn() {
  const tab = hasDraft() ? open() : window;
  if (tab === null) {
    throw new InputError(t("The browser has blocked the new tab for signing in."));
  }
  const isExtraTab = tab !== window;
  try {
    const { url, state, verifier } = await api.beginSingleSignOn(redirectUri());
    tab.sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ state, verifier, hash: location.hash, isExtraTab } satisfies PendingSignIn));
    tab.location.assign(url);
  } catch (error) {
    if (isExtraTab) {
      tab.close();
    }
    throw error;
  }
}

/** Calls `listener` when an extra tab has signed in, until the returned function is called. */
export function onSignInElsewhere(listener: () => void): () => void {
  const channel = new BroadcastChannel(STORAGE_KEY);
  channel.addEventListener("message", listener);
  return () => channel.close();
}

/** Redeems the code, if the provider has just returned the browser. */
export async function finishSingleSignOn() {
  const query = new URLSearchParams(location.search);
  if (!query.has("state")) {
    return;
  }
  const pending = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "null") as PendingSignIn | null;
  sessionStorage.removeItem(STORAGE_KEY);
  history.replaceState(null, "", redirectUri() + (pending?.hash ?? ""));
  const code = query.get("code");
  if (pending === null || pending.state !== query.get("state")) {
    failure = t("This sign-in was not started in this tab, or was used already. Sign in again.");
  } else if (code === null) {
    failure = t("The identity provider refused the sign-in: {reason}", { reason: query.get("error_description") ?? query.get("error") ?? "" });
  } else {
    await api.finishSingleSignOn(code, pending.verifier, redirectUri()).catch((error: unknown) => {
      failure = errorMessage(error);
    });
    if (failure === "" && pending.isExtraTab) {
      new BroadcastChannel(STORAGE_KEY).postMessage(null);
      close();
    }
  }
}

/** Returns, once, why the last single sign-on failed; otherwise an empty string. */
export function takeSingleSignOnFailure(): string {
  const message = failure;
  failure = "";
  return message;
}
