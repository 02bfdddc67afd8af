/**
 * Translates the console. A message's English text is its key in the catalogs of `locales`.
 *
 * The catalog is loaded before any module that imports this one, so constants can hold translations.
 * Changing the language therefore reloads the page. `check-messages.mjs` checks the catalogs.
 */
import type { ComponentChildren } from "preact";
import chineseUrl from "./locales/zh-CN.json?url";

export const LANGUAGES = { en: "English", "zh-CN": "简体中文" };
export type Language = keyof typeof LANGUAGES;

/** The console's own messages, the node's states and messages, and a summary for each code of a health problem or of an error. */
type Catalog = Record<"console" | "node" | "problems" | "errors", Record<string, string>>;

/** The names of the `{placeholders}` in a message. */
type Names<M> = M extends `${string}{${infer Name}}${infer Rest}` ? Name | Names<Rest> : never;
type Values<M, V> = [Names<M>] extends [never] ? [] : [Record<Names<M>, V>];

const STORAGE_KEY = "mainstay.language";
const PLACEHOLDER = /\{(\w+)\}/g;
/** Bounds the backtracking of patterns, because a node's message may quote a client's input. */
const MAX_MATCHED_LENGTH = 400;

async function loadCatalog(): Promise<Catalog | null> {
  const preferred = [localStorage.getItem(STORAGE_KEY) ?? "", ...navigator.languages].find((tag) => /^(en|zh)\b/.test(tag));
  try {
    const response = preferred?.startsWith("zh") ? await fetch(chineseUrl) : null;
    return response?.ok ? await response.json() : null;
  } catch {
    // English is better than an empty page.
    return null;
  }
}

const catalog = await loadCatalog();

export const language: Language = catalog === null ? "en" : "zh-CN";
document.documentElement.lang = language;

export function chooseLanguage(chosen: string) {
  localStorage.setItem(STORAGE_KEY, chosen);
  location.reload();
}

export function translationOf(section: keyof Catalog, key: string): string | undefined {
  return catalog !== null && Object.hasOwn(catalog[section], key) ? catalog[section][key] : undefined;
}

function fill(template: string, values: Record<string, ComponentChildren> = {}): ComponentChildren[] {
  return template.split(PLACEHOLDER).map((part, at) => (at % 2 === 0 ? part : values[part]));
}

/** Like `t`, for values that are elements. */
export function tx<M extends string>(message: M, ...[values]: Values<M, ComponentChildren>): ComponentChildren[] {
  return fill(translationOf("console", message) ?? message.replace(/^\w+\|/, ""), values);
}

/** Translates a message, but never its values. A prefix such as `breaker|` separates two meanings of one text. */
export function t<M extends string>(message: M, ...values: Values<M, string | number | undefined>): string {
  return tx(message, ...values).join("");
}

/** Marks text that is the same in all languages, such as an example of a syntax. */
export function verbatim(text: string): string {
  return text;
}

/** Joins the short statements of a summary line, and omits those that are false. */
export function clauses(...parts: (string | false)[]): string {
  return parts.filter(Boolean).join(language === "en" ? ", " : "，");
}

const NODE_PATTERNS = Object.entries(catalog?.node ?? {})
  .filter(([english]) => english.includes("{"))
  .map(([english, template]) => ({ template, pattern: new RegExp(`^${english.replace(/[.*+?^$()|[\]\\]/g, "\\$&").replace(PLACEHOLDER, "(?<$1>\\S+?)")}$`) }));

/** Translates a state or a message of the node, if the catalog has it. A placeholder matches one word. Never pass users' data. */
export function fromNode(text: string): string {
  const known = text.length > MAX_MATCHED_LENGTH ? undefined : NODE_PATTERNS.find(({ pattern }) => pattern.test(text));
  return translationOf("node", text) ?? (known === undefined ? text : fill(known.template, known.pattern.exec(text)?.groups).join(""));
}

/** Like `fromNode`, for a report that the node joins from several sentences. */
export function reportFromNode(text: string): string {
  return text.split(/(; |(?<=\.) (?=[A-Z]))/).map(fromNode).join("");
}
