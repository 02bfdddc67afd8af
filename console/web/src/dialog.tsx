import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError } from "./api";
import { t } from "./i18n";
import { withoutPolling } from "./polling";

/** Fails an action with a message for the user. */
export class InputError extends Error {}

export function errorMessage(failure: unknown): string {
  if (failure instanceof ApiError || failure instanceof InputError) {
    return failure.message;
  }
  const isTimeout = failure instanceof DOMException && failure.name === "TimeoutError";
  return isTimeout ? t("The request timed out. Check whether it took effect.") : t("The node is not responding.");
}

interface Props {
  title: string;
  /** The label of the submit button, a verb. */
  action: string;
  danger?: boolean;
  wide?: boolean;
  /** Disables the submit button while something is missing. */
  disabled?: boolean;
  /** Protects a long edit from a stray key press. */
  ignoresEscape?: boolean;
  children: ComponentChildren;
  /** Performs the action. If it throws, the dialog shows the error and stays open. It also stays open after `false`. */
  run: (fields: FormData) => Promise<void | boolean>;
  close: () => void;
}

/** A modal form or confirmation. Escape and Cancel close it without changes. */
export function Dialog({ title, action, danger = false, wide = false, disabled = false, ignoresEscape = false, children, run, close }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  useEffect(() => dialog.current!.showModal(), []);
  const submit = async (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    setBusy(true);
    setProblem("");
    try {
      if ((await withoutPolling(() => run(fields))) === false) {
        setBusy(false);
      } else {
        close();
      }
    } catch (failure) {
      setProblem(errorMessage(failure));
      setBusy(false);
    }
  };
  return (
    <dialog ref={dialog} class={wide ? "panel dialog large" : "panel dialog"} aria-labelledby="dialog-title" closedby={ignoresEscape ? "none" : undefined} onCancel={(event) => ignoresEscape && event.preventDefault()} onClose={close}>
      <form onSubmit={submit}>
        <h2 id="dialog-title">{title}</h2>
        {children}
        {problem && (
          <p class="bad" role="alert">
            {problem}
          </p>
        )}
        <div class="buttons">
          <button type="button" onClick={close}>
            {t("Cancel")}
          </button>
          {/* A double click must not confirm the review that its first click opened. */}
          <button type="submit" onClick={(event) => event.detail > 1 && event.preventDefault()} class={danger ? "danger" : "primary"} disabled={busy || disabled}>
            {action}
          </button>
        </div>
      </form>
    </dialog>
  );
}
