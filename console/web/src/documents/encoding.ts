/** Preserves what a text area loses: it turns every line ending into LF. */

import { InputError } from "../dialog";
import { t } from "../i18n";

const BYTE_ORDER_MARK = "\uFEFF";
const ENDINGS = { LF: "\n", CRLF: "\r\n", CR: "\r" };
export const MAX_CONTENT_BYTES = 1 << 20;

export interface EditableText {
  original: string;
  /** With LF, and without a byte order mark. */
  text: string;
  ending: keyof typeof ENDINGS | "mixed";
  hasMark: boolean;
}

export function toEditable(original: string): EditableText {
  const hasMark = original.startsWith(BYTE_ORDER_MARK);
  const endings = new Set(original.match(/\r\n?|\n/g));
  const ending = endings.size > 1 ? "mixed" : endings.has("\r\n") ? "CRLF" : endings.has("\r") ? "CR" : "LF";
  return { original, text: original.slice(hasMark ? 1 : 0).replace(/\r\n?/g, "\n"), ending, hasMark };
}

export function toContent({ original, text, ending, hasMark }: EditableText): string {
  if (ending === "mixed" && text !== toEditable(original).text) {
    throw new InputError(t("This content has mixed line endings, which the editor cannot keep. Choose one kind, or load a file."));
  }
  return (hasMark ? BYTE_ORDER_MARK : "") + (ending === "mixed" ? original.replace(/^\uFEFF/, "") : text.replaceAll("\n", ENDINGS[ending]));
}

export async function readUtf8(file: File): Promise<string> {
  if (file.size > MAX_CONTENT_BYTES) {
    throw new InputError(t("The file exceeds the limit of 1 MiB."));
  }
  const bytes = await file.arrayBuffer();
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    const line = new TextDecoder().decode(bytes).split("\uFFFD", 1).join().split("\n").length;
    throw new InputError(t("The file is not UTF-8: line {line} is in another encoding, such as GBK or UTF-16. Save it as UTF-8.", { line }));
  }
}
