import { type ComponentChildren, createContext } from "preact";
import { useContext, useEffect, useRef, useState, useLayoutEffect } from "preact/hooks";
import { ApiError } from "./api";
import { holdDraft, releaseDraft, allowNavigation } from "./draft";
import { t } from "./i18n";
import { withoutPolling } from "./polling";
import { plainText } from "./text";

/** Fails an action with a message for the user. */
export class InputError extends Error {}

export function errorMessage(failure: unknown): string {
  if (failure instanceof ApiError || failure instanceof InputError) {
    return failure.message;
  }
  return t("The node is not responding.");
}

/** Names the namespace or virtual host in which the dialogs of a page act. Empty for the whole cluster. */
export const DialogScope = createContext("");

export const namespaceScope = (namespace: string) => t("In the namespace {name}", { name: plainText(namespace) });

interface Props {
  title: string;
  /** The label of the submit button, a verb. */
  action: string;
  danger?: boolean;
  wide?: boolean;
  /** Disables the submit button while something is missing. */
  disabled?: boolean;
  /** Whether closing the dialog stops its action. Any other stays open until the outcome is known. */
  isCancellable?: boolean;
  /** Replaces the `DialogScope` of the page. */
  scope?: string;
  children: ComponentChildren;
  onInput?: (fields: FormData) => void;
  /** Performs the action. If it throws, the dialog shows the error and stays open. It also stays open after `false`. */
  run: (fields: FormData) => Promise<void | boolean>;
  close: () => void;
}

/** A modal form or confirmation. Once it has input, only Cancel discards that: Escape and Back do not. */
export function Dialog({ title, action, danger = false, wide = false, disabled = false, isCancellable = false, scope: ownScope, children, onInput: onFieldsChanged, run, close }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const [isDirty, setDirty] = useState(false);
  const pageScope = useContext(DialogScope);
  const scope = ownScope ?? pageScope;
  const warn = () => setProblem(t("This form has unsaved input. Cancel discards it."));
  const onInput = (event: { currentTarget: HTMLFormElement }) => {
    onFieldsChanged?.(new FormData(event.currentTarget));
    holdDraft(warn);
    setDirty(true);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Escape" && isDirty && !event.isComposing) {
      event.preventDefault();
      warn();
    }
  };
  useEffect(() => dialog.current!.showModal(), []);
  useLayoutEffect(() => releaseDraft, []);
  const submit = async (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    setBusy(true);
    setProblem("");
    allowNavigation();
    try {
      if ((await withoutPolling(() => run(fields))) !== false) {
        close();
        return;
      }
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
    setBusy(false);
    if (isDirty && dialog.current !== null) {
      holdDraft(warn);
    }
  };
  return (
    <dialog ref={dialog} class={wide ? "panel dialog large" : "panel dialog"} aria-labelledby="dialog-title" closedby={isDirty || (busy && !isCancellable) ? "none" : undefined} onKeyDown={onKeyDown} onClose={close}>
      <form onSubmit={submit} onInput={onInput}>
        <h2 id="dialog-title">{title}</h2>
        {scope !== "" && <p class="faint scope">{scope}</p>}
        {children}
        {problem && (
          <p class="bad" role="alert">
            {problem}
          </p>
        )}
        <div class="buttons">
          <button type="button" disabled={busy && !isCancellable} onClick={close}>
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
