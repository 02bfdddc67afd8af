/**
 * The text in which the console edits routes. A predicate or filter is `Name=a,b`, or a name
 * followed by indented `key: value` lines. A key or value that is not plain is a JSON string.
 */
import type { RouteClause } from "./api/schema";
import { InputError } from "./dialog";
import { t } from "./i18n";

const isPlain = (text: string) => text !== "" && text === text.trim() && !/^"|\p{Cc}/u.test(text);

function pairLine([key, value]: [string, string]): string {
  return `${isPlain(key) && !key.includes(":") ? key : JSON.stringify(key)}: ${isPlain(value) ? value : JSON.stringify(value)}`;
}

export function formatPairs(pairs: Record<string, string>): string {
  return Object.entries(pairs).map(pairLine).join("\n");
}

export function formatClauses(clauses: RouteClause[]): string {
  return clauses
    .map(({ name, args }) => {
      const pairs = Object.entries(args);
      const isShort = pairs.length > 0 && pairs.every(([key, value], at) => key === "_genkey_" + at && isPlain(value) && !value.includes(","));
      return isShort ? `${name}=${Object.values(args).join(",")}` : [name, ...pairs.map(pairLine)].join("\n  ");
    })
    .join("\n");
}

function unquoted(text: string): string {
  try {
    return text.startsWith('"') ? JSON.parse(text) : text;
  } catch {
    throw new InputError(t("Not a valid quoted string: {text}", { text }));
  }
}

function addPair(pairs: Record<string, string>, line: string) {
  const [, key, value] = /^("(?:[^"\\]|\\.)*"|[^:]+):(.*)$/s.exec(line.trim()) ?? [];
  if (key === undefined || value === undefined) {
    throw new InputError(t("Expected \"key: value\", but found: {line}", { line: line.trim() }));
  }
  const name = unquoted(key.trim());
  if (name in pairs) {
    throw new InputError(t("The key {name} appears twice.", { name }));
  }
  pairs[name] = unquoted(value.trim());
}

const linesOf = (text: string) => text.split("\n").filter((line) => line.trim() !== "");

export function parsePairs(text: string): Record<string, string> {
  const pairs = Object.create(null);
  linesOf(text).forEach((line) => addPair(pairs, line));
  return pairs;
}

export function parseClauses(text: string): (string | RouteClause)[] {
  const clauses: (string | RouteClause)[] = [];
  for (const line of linesOf(text)) {
    const last = clauses.at(-1);
    if (/^\s/.test(line) && typeof last === "object") {
      addPair(last.args, line);
    } else {
      clauses.push(line.includes("=") ? line.trim() : { name: line.trim(), args: Object.create(null) });
    }
  }
  return clauses;
}
