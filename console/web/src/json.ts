const STEP = "  ";
/** Deeper levels are not indented further, so that the output stays linear in the input. */
const MAX_INDENT = 24;

/**
 * Pretty-prints JSON with one value per line, or returns null if the text is not a JSON object or
 * array. Only whitespace changes, so numbers keep all their digits and duplicate keys remain.
 */
export function indented(text: string): string | null {
  const start = text.trimStart()[0];
  if (start !== "{" && start !== "[") {
    return null;
  }
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let out = "";
  let depth = 0;
  let previous = "";
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    const isFirst = previous === "{" || previous === "[";
    const closes = token === "}" || token === "]";
    depth += Number(isFirst) - Number(closes);
    // An empty object or array stays on one line.
    if (isFirst !== closes || previous === ",") {
      out += "\n" + STEP.repeat(Math.min(depth, MAX_INDENT));
    }
    out += token === ":" ? ": " : token;
    previous = token;
  }
  return out;
}
