// Fails if the sources show text that is not translated, or if a catalog does not have exactly their messages.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseSync } from "vite";

const sources = join(import.meta.dirname, "src");

/** Names that all languages share. */
const NAMES = /\b(Mainstay|Redis|RocketMQ|MQTT|JMS|OpenWire|STOMP|JSON|[Bb]ase64|ACL|TTL|URL|ID|MD5|QoS|[KMGT]iB|[45]xx|[cm]zxid)\b/g;
/** A capitalized word, or two words. This is taken for a message wherever it is. */
const PROSE = /^[A-Z][a-z]+(?![\w=:-])|[A-Za-z]{2}[,.:]? [A-Za-z{]|\},? [a-z]{2}/;
const CSS_CLASSES = /^(status|banner|panel|number)( (ok|warn|bad|off|nil|verdict))+$/;
/** The attributes and properties whose values are shown. */
const SHOWN = new Set(["action", "alt", "aria-label", "data-label", "empty", "hint", "label", "none", "note", "placeholder", "title", "warning"]);
/** The components that also show their `name` and `value`. */
const SHOWING_COMPONENTS = new Set(["Detail", "Text", "Tile"]);
const CODE_ELEMENTS = new Set(["code", "kbd", "pre"]);
const CODE_ATTRIBUTES = new Set(["class", "d", "key", "path", "viewBox"]);
/** The functions whose first argument is never shown untranslated. */
const CODE_FUNCTIONS = new Set(["closest", "matches", "matchMedia", "querySelector", "t", "tx", "usePolled", "verbatim"]);

function childrenOf(node) {
  return Object.entries(node).flatMap(([key, value]) => (key === "parent" ? [] : [value].flat().filter((each) => each?.type)));
}

function* walk(node) {
  yield node;
  for (const child of childrenOf(node)) {
    child.parent = node;
    yield* walk(child);
  }
}

const calleeOf = (call) => call.callee?.name ?? call.callee?.property?.name;

function textOf(node) {
  if (node?.type === "TemplateLiteral") {
    return node.quasis.map((each) => each.value.cooked).join("{}");
  }
  return typeof node?.value === "string" ? node.value : undefined;
}

/** Follows a value to its use. Returns "shown", "code", or nothing if the syntax does not tell. */
function usageOf(node) {
  const { parent } = node;
  switch (parent.type) {
    case "ArrayExpression":
    case "ConditionalExpression":
    case "JSXExpressionContainer":
    case "LogicalExpression":
    case "ParenthesizedExpression":
    case "TemplateLiteral":
      return usageOf(parent);
    case "BinaryExpression":
      return parent.operator === "+" ? usageOf(parent) : "code";
    case "ArrowFunctionExpression":
      return parent.parent.key?.name === "cell" ? "shown" : undefined;
    case "JSXElement":
    case "JSXFragment":
      return CODE_ELEMENTS.has(parent.openingElement?.name.name) ? "code" : "shown";
    case "JSXAttribute":
      return SHOWING_COMPONENTS.has(parent.parent.name.name) && /^(name|value)$/.test(parent.name.name) ? "shown" : usageByName(parent.name.name);
    case "Property":
      return usageOfProperty(parent, node === parent.key);
    case "CallExpression":
      if (calleeOf(parent) === "pluralize" || (CODE_FUNCTIONS.has(calleeOf(parent)) && node === parent.arguments[0])) {
        return "code";
      }
      return calleeOf(parent) === "clauses" ? "shown" : undefined;
    case "TSLiteralType":
      return "code";
    default:
      return undefined;
  }
}

function usageByName(name) {
  return SHOWN.has(name) ? "shown" : CODE_ATTRIBUTES.has(name) ? "code" : undefined;
}

function usageOfProperty(property, isKey) {
  const owner = property.parent.parent;
  const attribute = owner.parent?.name?.name;
  if (isKey) {
    return attribute === "values" || attribute === "fields" ? "shown" : undefined;
  }
  // An object whose values are mostly translated is a table of labels.
  const isLabelTable = property.parent.properties.filter((each) => each.value && calleeOf(each.value) === "t").length > Math.max(2, property.parent.properties.length / 2);
  return attribute === "choices" || isLabelTable || /^tx?$/.test(calleeOf(owner)) ? "shown" : usageByName(property.key.name);
}

function isUntranslated(node) {
  const isPlainKey = node.type === "Identifier" && node.parent.key === node && !node.parent.computed;
  const text = isPlainKey ? node.name : textOf(node);
  if (text === undefined || !/[A-Za-z]{2}|\p{Script=Han}/u.test(text.replace(NAMES, ""))) {
    return false;
  }
  const usage = usageOf(node);
  return usage === "shown" || (usage === undefined && !isPlainKey && PROSE.test(text) && !CSS_CLASSES.test(text));
}

const problems = [];
const messages = new Map();

for (const file of readdirSync(sources, { recursive: true }).filter((each) => /(?<!\.d|^i18n)\.tsx?$/.test(each)).sort()) {
  const source = readFileSync(join(sources, file), "utf8");
  const locate = (node) => `src/${file}:${source.slice(0, node.start).split("\n").length}`;
  for (const node of walk(parseSync(file, source).program)) {
    if (isUntranslated(node)) {
      problems.push(`${locate(node)}: wrap this text in t() or verbatim(): ${source.slice(node.start, node.end).trim()}`);
    } else if (["t", "tx", "pluralize"].includes(calleeOf(node))) {
      const isCount = calleeOf(node) === "pluralize";
      const { value } = node.arguments[isCount ? 1 : 0];
      if (typeof value !== "string" || /^[\s,.;:]|\s$/.test(value)) {
        problems.push(`${locate(node)}: a message must be a string literal, and no fragment of a sentence`);
      } else {
        messages.set(isCount ? `{count} ${value}` : value, locate(node));
      }
    }
  }
}

const placeholdersOf = (text) => [...new Set(text.match(/\{\w+\}/g))].sort().join();

for (const file of readdirSync(join(sources, "locales"))) {
  const catalog = JSON.parse(readFileSync(join(sources, "locales", file), "utf8"));
  for (const [message, location] of messages) {
    if (!catalog.console[message]) {
      problems.push(`${location}: ${file} lacks ${JSON.stringify(message)}`);
    }
  }
  for (const message of Object.keys(catalog.console).filter((each) => !messages.has(each))) {
    problems.push(`${file}: no source uses ${JSON.stringify(message)}`);
  }
  for (const [message, translation] of Object.values(catalog).flatMap(Object.entries)) {
    if (placeholdersOf(message) !== placeholdersOf(translation)) {
      problems.push(`${file}: the translation has other placeholders than ${JSON.stringify(message)}`);
    }
  }
}

problems.forEach((problem) => console.error(problem));
process.exitCode = problems.length === 0 ? 0 : 1;
