/** Highlights syntax. Prism only splits the text into tokens, which are rendered as text nodes. */
import "./prism-settings";
import "prismjs/components/prism-core";
import "prismjs/components/prism-json";
import "prismjs/components/prism-markup";
import "prismjs/components/prism-properties";
import "prismjs/components/prism-toml";
import "prismjs/components/prism-yaml";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type * as PrismApi from "prismjs";
import { Payload, revealed } from "../text";
import { MAX_CONTENT_BYTES } from "./encoding";

declare const Prism: typeof PrismApi;

const SYNTAXES = ["yaml", "yml", "properties", "json", "xml", "html", "toml"];
/** Larger documents stay plain, because the editor highlights them again after each key press. */
const MAX_CHARACTERS = 64 << 10;
/** Some patterns take quadratic time in the length of a line. */
const MAX_LINE_CHARACTERS = 4 << 10;

/** Returns the syntax for a document's type, or else for its extension; empty if there is none. */
export function syntaxOf(type: string, name: string): string {
  return [type, name.slice(name.lastIndexOf(".") + 1)].map((each) => each.trim().toLowerCase()).find((each) => SYNTAXES.includes(each)) ?? "";
}

function spansOf(tokens: PrismApi.TokenStream, renderText: (text: string) => ComponentChildren): ComponentChildren {
  if (typeof tokens === "string") {
    return renderText(tokens);
  }
  return Array.isArray(tokens) ? tokens.map((each) => spansOf(each, renderText)) : <span data-token={tokens.type}>{spansOf(tokens.content, renderText)}</span>;
}

/** Returns null if the text is not highlighted. */
export function useHighlighted(text: string, syntax: string, renderText: (text: string) => ComponentChildren = String): ComponentChildren {
  return useMemo(() => {
    const grammar = Prism.languages[syntax];
    const isSmall = text.length <= MAX_CHARACTERS && text.split("\n").every((line) => line.length <= MAX_LINE_CHARACTERS);
    return grammar !== undefined && isSmall ? spansOf(Prism.tokenize(text, grammar), renderText) : null;
  }, [text, syntax]);
}

export function HighlightedContent({ text, syntax }: { text: string; syntax: string }) {
  const spans = useHighlighted(text, syntax, revealed);
  return spans === null ? <Payload value={text} max={MAX_CONTENT_BYTES} /> : <pre class="payload" tabIndex={0}>{spans}</pre>;
}
