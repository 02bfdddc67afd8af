/** The failures of requests, with messages in the user's language. */
import { fromNode, t, translationOf } from "../i18n";
import type * as schema from "./schema";

/** A response with a status other than 2xx, or a write that did not have its effect for certain. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly code = "",
  ) {
    super(message);
  }
}

export const unknownOutcome = () => new ApiError(0, t("The node did not respond, so the outcome is unknown. Check whether the request took effect before you repeat it."), "UNKNOWN");

export const unchanged = () => new ApiError(200, t("Nothing was changed: this is already the current state."), "unchanged");

export const conflict = () => new ApiError(412, t("This was changed or deleted meanwhile, so nothing was saved. Copy your input, cancel, and open the editor again."), "changed");

/** Returns whether a write changed something, for a caller that has its own message if it did not. */
export async function hasChanged(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (failure) {
    if (failure instanceof ApiError && failure.code === "unchanged") {
      return false;
    }
    throw failure;
  }
}

/** A message that the catalog lacks stays in English, after the translation of its code, or else of its status. */
export function errorOf(status: number, { code = "", message, allowed }: Partial<schema.Error>): ApiError {
  if (message === undefined) {
    return new ApiError(status, t("The node returned HTTP {status}.", { status }), code);
  }
  const english = asSentence(message);
  const summary = fromNode(english) === english ? (translationOf("errors", code) ?? translationOf("errors", String(status))) : undefined;
  // The advice for a failed condition is about HTTP headers.
  const advice = allowed && status !== 412 && t("Allowed: {allowed}.", { allowed: fromNode(allowed) });
  return new ApiError(status, [summary, fromNode(english), advice].filter(Boolean).join(" "), code);
}

/** Capitalizes and punctuates a server message, which may be written to follow a colon in a log. */
function asSentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}
