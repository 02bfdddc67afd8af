import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { t } from "./i18n";
import { literalOf } from "./typed-values";

/** Matches characters that are invisible, change the text direction, or only look like a space. */
const HIDDEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\p{Co}\p{Cn}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Zs}/u;
const MARK = /\p{M}/u;
/**
 * Long enough for any name, even one of only hidden characters. Truncated names could look alike.
 */
const MAX_NAME_LENGTH = 8_000;
/** No language needs more combining marks on one letter. More would cover adjacent lines. */
const MAX_MARKS = 3;
const MAX_VALUE_LENGTH = 400;
const SHORT: Record<string, string> = { " ": "␣", "\n": "\\n", "\r": "\\r", "\t": "\\t", "\0": "\\0" };

/** A run of text, or the escape for a character that must not be rendered. */
type Piece = { text: string; hidden: boolean };

function codeOf(character: string): string {
  return "U+" + character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0");
}

/**
 * @param max the limit in displayed characters, so that escapes count at their full length
 * @param drawn control characters to render unescaped
 */
function piecesOf(value: string, max: number, drawn: string): { pieces: Piece[]; truncated: boolean } {
  const pieces: Piece[] = [];
  // A browser collapses spaces, so names that differ only in them would look alike.
  const isName = max === MAX_NAME_LENGTH;
  let at = 0;
  let run = "";
  let marks = 0;
  let taken = 0;
  const flush = () => {
    if (run !== "") {
      pieces.push({ text: run, hidden: false });
      run = "";
    }
  };
  for (const character of value) {
    if (taken >= max) {
      flush();
      return { pieces, truncated: true };
    }
    marks = MARK.test(character) ? marks + 1 : 0;
    const isCollapsed = isName && character === " " && [value[at - 1] ?? " ", value[at + 1] ?? " "].includes(" ");
    at += character.length;
    if ((HIDDEN.test(character) && !drawn.includes(character)) || marks > MAX_MARKS || isCollapsed) {
      flush();
      const text = SHORT[character] ?? codeOf(character);
      pieces.push({ text, hidden: true });
      taken += text.length + 2;
    } else {
      run += character;
      taken++;
    }
  }
  flush();
  return { pieces, truncated: false };
}

function lengthOf(value: string): number {
  let length = 0;
  for (const _ of value) {
    length++;
  }
  return length;
}

/**
 * Escapes untrusted text for places that allow no markup: window titles, tooltips and diagrams.
 * Hidden characters are shown as escapes, and the result is bidi-isolated.
 */
export function plainText(value: string, max = MAX_NAME_LENGTH): string {
  const { pieces, truncated } = piecesOf(value, max, "");
  const text = pieces.map((piece) => (piece.hidden ? `‹${piece.text}›` : piece.text)).join("");
  return `\u2068${text}${truncated ? "…" : ""}\u2069`;
}

function drawn(pieces: Piece[]): ComponentChildren[] {
  return pieces.map((piece, at) =>
    piece.hidden ? (
      <span key={at} class="hidden-character">
        {piece.text}
      </span>
    ) : (
      piece.text
    ),
  );
}

/** Renders a part of a payload, with its hidden characters as escapes. */
export function revealed(value: string): ComponentChildren {
  return drawn(piecesOf(value, Infinity, "\n\t").pieces);
}

interface Props {
  value: string;
  /** The number of characters to show, for values other than names. The tooltip shows more. */
  max?: number;
}

/**
 * Renders an untrusted name, key or value. It cannot inject markup, hide characters or affect the
 * surrounding text.
 */
export function Text({ value, max = MAX_NAME_LENGTH }: Props) {
  if (value === "") {
    return <span class="faint">{t("empty")}</span>;
  }
  const { pieces, truncated } = piecesOf(value, max, "");
  return (
    <bdi title={truncated ? plainText(value, 1_000) : undefined}>
      {drawn(pieces)}
      {truncated && <span class="faint">{t("… ({value} characters)", { value: lengthOf(value) })}</span>}
    </bdi>
  );
}

/** Renders a payload like `Text`, but keeps line breaks and tabs. */
export function Payload({ value, max }: Props & { max: number }) {
  const { pieces, truncated } = piecesOf(value, max, "\n\t");
  return (
    <pre class="payload" tabIndex={0} dir="auto">
      {drawn(pieces)}
      {truncated && "…"}
    </pre>
  );
}

/** Renders the start of a value like `Text`, and all of it on request. */
export function ExpandableText({ value }: { value: string }) {
  const [isExpanded, setExpanded] = useState(false);
  if (isExpanded) {
    return <Payload value={value} max={Infinity} />;
  }
  return (
    <span class="exact">
      <Text value={value} max={MAX_VALUE_LENGTH} />
      {piecesOf(value, MAX_VALUE_LENGTH, "").truncated && <> <button type="button" class="inline" onClick={() => setExpanded(true)}>{t("Show all")}</button></>}
    </span>
  );
}

/** Renders the value of an argument, header or property, in the notation in which it can be entered. */
export function Value({ value }: { value: unknown }) {
  return value === null ? <span class="faint">{t("void")}</span> : <ExpandableText value={literalOf(value)} />;
}

/** A table of names and values. If they are `typed`, text that looks like another type is quoted. */
export function FieldTable({ fields, typed = false }: { fields: Record<string, unknown>; typed?: boolean }) {
  return (
    <table class="fields">
      <tbody>
        {Object.entries(fields).map(([key, value]) => (
          <tr key={key}>
            <th scope="row">
              <Text value={key} />
            </th>
            <td>
              {typed || typeof value !== "string" ? <Value value={value} /> : <ExpandableText value={value} />}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
