/** Tracks the open dialog that has unsaved input. While there is one, the page must stay as it is. */

let onBlocked: (() => void) | null = null;
let pinnedHash: string | null = null;

export const hasDraft = () => onBlocked !== null;

/** Returns the hash of the page to show, which does not follow the browser away from a draft. */
export const currentHash = () => pinnedHash ?? location.hash;

/** @param warn called when the user tries to leave the page */
export function holdDraft(warn: () => void) {
  pinnedHash = currentHash();
  onBlocked = warn;
}

/** Lets the action that saves the draft open another page. */
export function allowNavigation() {
  pinnedHash = null;
}

export function releaseDraft() {
  pinnedHash = null;
  onBlocked = null;
}

export function guardDrafts() {
  addEventListener("hashchange", () => {
    if (pinnedHash !== null && location.hash !== pinnedHash) {
      history.pushState(null, "", pinnedHash || "#/");
      onBlocked?.();
    }
  });
  addEventListener("beforeunload", (event) => hasDraft() && event.preventDefault());
}
