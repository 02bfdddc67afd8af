/**
 * The notation for headers, arguments and policy settings: `name=value`, one per line.
 *
 * A value is text, unless it is written exactly as JSON writes another value. So `01234` and `1.10` are
 * text, `1234` is a number, and `"1234"` is text again. Numbers keep all their digits.
 */
import { type Fields, parseExactly } from "./api/exact-json";
import { InputError } from "./dialog";
import { t } from "./i18n";

const INTEGER = /^(0|-?[1-9]\d{0,18})$/;
/** The forms in which the node writes a double and the browser does not. */
const NODE_DOUBLE = /^-?((0|[1-9]\d{0,6})\.0|[1-9]\.\d{1,17}E-?\d{1,2})$/;
const LINE = /^\s*("(?:[^"\\]|\\.)*"\s*|[^=]+)=(.*)$/s;

function isNumber(text: string): boolean {
  return INTEGER.test(text) ? BigInt.asIntN(64, BigInt(text)) === BigInt(text) : NODE_DOUBLE.test(text) || (text.includes(".") && String(Number(text)) === text);
}

function parseLiteral(text: string): unknown {
  try {
    return isNumber(text) || /^(["[{]|(true|false|null)$)/.test(text) ? parseExactly(text) : text;
  } catch {
    return text;
  }
}

/** Formats a value so that it parses to the same. */
export function literalOf(value: unknown): string {
  return typeof value === "string" && !/[\r\n]/.test(value) && parseLiteral(value.trim()) === value ? value : JSON.stringify(value);
}

export function linesOf(fields: Fields): string {
  return Object.entries(fields)
    .map(([name, value]) => `${/^$|^[\s"]|\s$|[=\r\n]/.test(name) ? JSON.stringify(name) : name}=${literalOf(value)}`)
    .join("\n");
}

export function parseTypedLines(lines: string): Fields {
  const fields = new Map<string, unknown>();
  for (const line of lines.split("\n").filter((each) => each.trim() !== "")) {
    const [, written = "", value = ""] = LINE.exec(line) ?? [];
    const name = written.startsWith('"') ? String(parseLiteral(written.trim())) : written.trim();
    if (written.trim() === "" || fields.has(name)) {
      throw new InputError(t("Write one name=value per line, and each name once: {line}", { line }));
    }
    fields.set(name, parseLiteral(value.trim()));
  }
  return Object.fromEntries(fields);
}
