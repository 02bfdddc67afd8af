import { useState } from "preact/hooks";
import { documentApi } from "../api/documents";
import type { DocumentDiff, DocumentVersion } from "../api/schema";
import { pluralize } from "../format";
import { clauses, t } from "../i18n";
import { usePolled } from "../polling";
import { Text } from "../text";
import { MAX_CONTENT_BYTES } from "./encoding";

const LINES_PER_STEP = 2_000;
const CLASSES: Record<string, string> = { "-": "removed", "+": "added", "@": "faint", "\\": "faint" };

/** Shows a diff from the node. Carriage returns are visible unless every line has one. */
export function DiffView({ diff: { from, lines } }: { diff: DocumentDiff }) {
  const [shown, setShown] = useState(LINES_PER_STEP);
  if (lines.length === 0) {
    return <p class="panel notice">{t("The content is the same.")}</p>;
  }
  const isCrlf = lines.every((line) => /^[@\\]/.test(line) || line.endsWith("\r"));
  const count = (sign: string) => lines.filter((line) => line.startsWith(sign)).length;
  return (
    <figure class="panel diff document-diff" tabIndex={0}>
      <figcaption>{clauses(t("{lines} added, {count} removed", { lines: pluralize(count("+"), "line"), count: count("-") }), from > 0 && t("compared with revision {from}", { from }))}</figcaption>
      {lines.slice(0, shown).map((line, at) => (
        <code key={at} class={CLASSES[line.charAt(0)]}><Text value={(isCrlf ? line.replace(/\r$/, "") : line).replace(/^[-+ ]/, "$& ")} max={MAX_CONTENT_BYTES} /></code>
      ))}
      {lines.length > shown && <button type="button" onClick={() => setShown(shown + LINES_PER_STEP)}>{t("Show more lines")}</button>}
    </figure>
  );
}

/** @param from by default, the main version before `to` */
export function VersionDiff({ to, from }: { to: DocumentVersion; from?: number }) {
  const { value, notFound, problem } = usePolled(`diff ${from} ${to.revision}`, () => documentApi.diff(to, from), 0);
  return value === null ? <p class="panel notice">{notFound ? t("This version is no longer retained.") : problem || t("Loading…")}</p> : <DiffView diff={value} />;
}
