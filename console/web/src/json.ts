const STEP = "  ";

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
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    if (token === "{" || token === "[") {
      depth++;
      out += token + "\n" + STEP.repeat(depth);
    } else if (token === "}" || token === "]") {
      depth--;
      // An empty object or array stays on one line.
      const opened = out.trimEnd();
      out = /[{[]$/.test(opened) ? opened + token : out + "\n" + STEP.repeat(depth) + token;
    } else if (token === ",") {
      out += ",\n" + STEP.repeat(depth);
    } else {
      out += token === ":" ? ": " : token;
    }
  }
  return out;
}
