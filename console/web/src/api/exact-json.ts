/** Parses JSON without rounding the numbers that clients have chosen. `JSON.stringify` writes them back as they were. */

declare global {
  interface JSON {
    rawJSON(text: string): unknown;
  }
}

export type Fields = Record<string, unknown>;

/** The fields of responses that hold AMQP field tables. Other numbers are the node's, and pages compute with them. */
const FIELD_TABLES = new Set(["arguments", "decoded", "definition", "headers"]);

export function parseExactly(text: string): unknown {
  return JSON.parse(text, (_key: string, value: unknown, { source = "" }: { source?: string } = {}) =>
    typeof value === "number" && source !== "" && String(value) !== source ? JSON.rawJSON(source) : value,
  );
}

export function parseResponse(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  if ([...FIELD_TABLES].some((name) => text.includes(`"${name}":{"`))) {
    copyFieldTables(parseExactly(text), parsed);
  }
  return parsed;
}

function copyFieldTables(exact: unknown, parsed: unknown) {
  if (typeof parsed !== "object" || parsed === null) {
    return;
  }
  for (const [name, value] of Object.entries(parsed)) {
    if (FIELD_TABLES.has(name) && typeof value === "object") {
      (parsed as Fields)[name] = (exact as Fields)[name];
    } else {
      copyFieldTables((exact as Fields)[name], value);
    }
  }
}
