import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { documentApi, type DocumentId } from "../api/documents";
import type { DocumentDraft, DocumentPreview, DocumentVersion, GrayRule } from "../api/schema";
import { Dialog, errorMessage, InputError } from "../dialog";
import { Field, textOf, splitCommas } from "../forms";
import { link } from "../hash-router";
import { t, verbatim, fromNode } from "../i18n";
import { usePolled } from "../polling";
import { Text, plainText } from "../text";
import { DiffView } from "./diff";
import { type EditableText, readUtf8, toContent, toEditable } from "./encoding";
import { syntaxOf, useHighlighted } from "./highlight";

const TYPES = ["yaml", "properties", "json", "xml", "text"];
const METADATA = [["type", t("Type")], ["description", t("Description")], ["application", t("Application")], ["tags", t("Tags")]] as const;

interface Props {
  /** The version to start from, with its content; null for a new document. */
  base: DocumentVersion | null;
  isGray: boolean;
  /** The revision of the version that the user means to replace; 0 if there is none. */
  seenRevision?: number;
  close: () => void;
}

export function formatLabels(labels: GrayRule["labels"]): string {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`).join(", ");
}

function parseLabels(text: string): GrayRule["labels"] {
  const pairs = splitCommas(text).map((each) => each.split(/=(.*)/, 2).map((part) => part.trim()));
  const labels = Object.fromEntries(pairs);
  if (pairs.some((pair) => pair.length < 2) || Object.keys(labels).length < pairs.length) {
    throw new InputError(t("Write labels as key=value, separated by commas, and each key once."));
  }
  return labels;
}

/** Omits the metadata that was not edited, so that the node keeps it exactly. */
function draftOf(fields: FormData, content: string, base: DocumentVersion | null, isGray: boolean): DocumentDraft {
  const draft: DocumentDraft = { content };
  if (isGray) {
    const labels = base?.gray?.labels ?? {};
    draft.gray = base?.gray?.name ?? textOf(fields, "gray").trim();
    draft.addresses = splitCommas(textOf(fields, "addresses").replace(/\s+/g, ","));
    draft.labels = textOf(fields, "labels") === formatLabels(labels) ? labels : parseLabels(textOf(fields, "labels"));
    return draft;
  }
  for (const [field] of METADATA) {
    if (textOf(fields, field) !== (base?.[field] ?? "").replace(/[\r\n]/g, "")) {
      draft[field] = textOf(fields, field).trim();
    }
  }
  return draft;
}

/**
 * Edits a document in two steps: the node checks the syntax and shows the diff, and then publishes,
 * unless the document has changed since that diff.
 */
export function DocumentEditor({ base, isGray, seenRevision = 0, close }: Props) {
  const [editable, setEditable] = useState(() => toEditable(base?.content ?? ""));
  const [reviewed, setReviewed] = useState<(DocumentPreview & { request: string }) | null>(null);
  const [acceptsError, setAcceptsError] = useState(false);
  const [acceptsConflict, setAcceptsConflict] = useState(false);
  const [syntax, setSyntax] = useState(syntaxOf(base?.type ?? "", base?.name ?? ""));
  const isNew = base === null || (isGray && base.gray === undefined);
  const submit = async (fields: FormData) => {
    const id: DocumentId = base ?? { group: textOf(fields, "group").trim(), name: textOf(fields, "document").trim() };
    const draft = draftOf(fields, toContent(editable), base, isGray);
    const request = JSON.stringify([id.group, id.name, draft]);
    setReviewed(null);
    setAcceptsError(false);
    setAcceptsConflict(false);
    if (reviewed?.request !== request) {
      const preview = await documentApi.preview(id, draft);
      if (isNew && preview.revision !== 0) {
        throw new InputError(isGray ? t("A gray version with this name already exists.") : t("A document with this name already exists."));
      }
      setReviewed({ ...preview, request });
      return false;
    }
    await documentApi.publish(id, draft, reviewed.revision);
    location.hash = link("documents", id.group, id.name);
    return true;
  };
  const edit = (changed: EditableText) => {
    setEditable(changed);
    setReviewed(null);
  };
  const onFieldInput = (form: HTMLFormElement) => {
    const fields = new FormData(form);
    setReviewed(null);
    if (!isGray) {
      setSyntax(syntaxOf(textOf(fields, "type"), base?.name ?? textOf(fields, "document")));
    }
  };
  const problem = reviewed?.problem;
  const hasConflict = reviewed !== null && !isNew && reviewed.revision !== seenRevision;
  return (
    <Dialog
      title={base === null ? t("New document") : isGray ? t("Gray release of {name}", { name: plainText(base.name) }) : t("Edit {name}", { name: plainText(base.name) })}
      action={reviewed === null ? t("Review") : t("Publish")}
      disabled={(problem !== undefined && !acceptsError) || (hasConflict && !acceptsConflict)}
      wide
      close={close}
      run={submit}
    >
      <div class="document-fields" onInput={(event) => onFieldInput(event.currentTarget.closest("form")!)}>
        {isGray ? <RuleFields rule={base?.gray} /> : <MetadataFields base={base} />}
      </div>
      <div class="whole halves">
        <ContentEditor value={editable} syntax={syntax} errorLine={problem?.line ?? 0} onChange={edit} />
        <div class="stack document-review" aria-live="polite">
          {reviewed === null ? (
            <p class="panel notice">{t("Review checks the syntax and shows what will change. Clients get nothing until you publish.")}</p>
          ) : (
            <>
              {hasConflict ? (
                <>
                  <Conflict base={base!} current={reviewed} />
                  <label class="check"><input type="checkbox" name="replace" checked={acceptsConflict} onChange={() => setAcceptsConflict(!acceptsConflict)} /> {t("Replace that change")}</label>
                </>
              ) : (
                isNew && base !== null && reviewed.diff.from !== base.revision && <p class="banner warn">{t("The main version was changed while you edited this. The diff compares with its new content.")}</p>
              )}
              {problem === undefined ? (
                <p class={reviewed.syntax ? "status ok" : "faint"}>{reviewed.syntax ? t("Valid {syntax}", { syntax: reviewed.syntax }) : t("This type has no syntax check.")}</p>
              ) : (
                <>
                  <p class="banner bad">{t("Invalid {syntax}.", { syntax: reviewed.syntax })} <Text value={problem.line > 0 ? t("Line {line}: {message}", { line: problem.line, message: fromNode(problem.message) }) : fromNode(problem.message)} /></p>
                  <label class="check"><input type="checkbox" checked={acceptsError} onChange={() => setAcceptsError(!acceptsError)} /> {t("Publish despite this error")}</label>
                </>
              )}
              <DiffView diff={reviewed.diff} />
            </>
          )}
        </div>
      </div>
    </Dialog>
  );
}

function Conflict({ base, current: { revision, gray } }: { base: DocumentVersion; current: DocumentPreview }) {
  const { value: theirs } = usePolled("revision " + revision, async () => (revision === 0 ? null : documentApi.version({ ...base, revision })), 0);
  return (
    <div class="banner warn">
      <p>{revision === 0 ? t("This version was ended or deleted while you edited it. Publishing creates it again.") : t("The document was changed while you edited it. Publishing replaces that change, as the diff shows.")}</p>
      {gray !== undefined && <p><Text value={t("It now has the addresses {addresses} and the labels {labels}.", { addresses: gray.addresses.join(", ") || t("none"), labels: formatLabels(gray.labels) || t("none") })} /></p>}
      {theirs !== null && METADATA.map(([field, label]) => theirs[field] !== base[field] && <p key={field}><Text value={t("{field} is now: {value}", { field: label, value: theirs[field] || t("none") })} /></p>)}
    </div>
  );
}

function MetadataFields({ base }: Pick<Props, "base">) {
  return (
    <>
      {base === null && <Field label={t("Name (data ID)")} name="document" required placeholder={verbatim("orders.yaml")} />}
      {base === null && <Field label={t("Group")} name="group" value="DEFAULT_GROUP" required />}
      <Field label={t("Description")} name="description" value={base?.description} />
      <Field label={t("Type")} name="type" value={base?.type} suggestions={TYPES} placeholder={t("by the extension")} />
      <Field label={t("Application")} name="application" value={base?.application} />
      <Field label={t("Tags")} name="tags" value={base?.tags} />
    </>
  );
}

function RuleFields({ rule }: { rule: GrayRule | undefined }) {
  return (
    <>
      <Field label={t("For clients with one of these addresses")} name="addresses" value={rule?.addresses.join(", ")} placeholder={t("any address")} />
      <Field label={t("and with all of these labels")} name="labels" value={formatLabels(rule?.labels ?? {})} placeholder={verbatim("key=value, key=value")} />
      {rule === undefined && <Field label={t("Name of the gray version")} name="gray" value="beta" required />}
    </>
  );
}

function ContentEditor({ value, syntax, errorLine, onChange }: { value: EditableText; syntax: string; errorLine: number; onChange: (value: EditableText) => void }) {
  const picker = useRef<HTMLInputElement>(null);
  const gutter = useRef<HTMLPreElement>(null);
  const backdrop = useRef<HTMLPreElement>(null);
  const area = useRef<HTMLTextAreaElement>(null);
  const highlighted = useHighlighted(value.text, syntax);
  const followScroll = () => {
    const { scrollLeft, scrollTop } = area.current!;
    gutter.current!.scrollTo(0, scrollTop);
    backdrop.current?.scrollTo(scrollLeft, scrollTop);
  };
  useLayoutEffect(followScroll, [highlighted]);
  const [problem, setProblem] = useState("");
  const numbers = value.text.split("\n").map((_, at) => `${at + 1}\n`);
  const load = (input: HTMLInputElement) => {
    const file = input.files?.[0];
    setProblem("");
    if (file !== undefined) {
      readUtf8(file).then((content) => onChange(toEditable(content)), (failure) => setProblem(errorMessage(failure)));
    }
    // Selecting the same file again must fire another change event.
    input.value = "";
  };
  return (
    <div class="stack">
      <div class="document-editor">
        <pre ref={gutter} aria-hidden="true">
          {errorLine > 0 && <>{numbers.slice(0, errorLine - 1).join("")}<mark>{numbers[errorLine - 1]}</mark></>}
          {numbers.slice(errorLine).join("")}
        </pre>
        <div class="document-layers">
          {highlighted !== null && <pre ref={backdrop} aria-hidden="true"><div>{highlighted}</div></pre>}
          <textarea
            ref={area}
            name="content"
            aria-label={t("Content")}
            required
            spellcheck={false}
            value={value.text}
            onInput={(event) => onChange({ ...value, text: event.currentTarget.value })}
            onScroll={followScroll}
          />
        </div>
      </div>
      <div class="document-encoding">
        <select name="ending" aria-label={t("Line endings")} value={value.ending} onChange={(event) => onChange({ ...value, ending: event.currentTarget.value as EditableText["ending"] })}>
          {[...new Set(["LF", "CRLF", value.ending])].map((each) => <option key={each} value={each}>{each === "mixed" ? t("mixed") : each}</option>)}
        </select>
        <label class="check"><input type="checkbox" checked={value.hasMark} onChange={() => onChange({ ...value, hasMark: !value.hasMark })} /> {t("Byte order mark")}</label>
        <button type="button" onClick={() => picker.current!.click()}>{t("Load a file…")}</button>
        <input ref={picker} type="file" name="file" hidden onChange={(event) => load(event.currentTarget)} />
      </div>
      {problem !== "" && <p class="bad" role="alert">{problem}</p>}
    </div>
  );
}
