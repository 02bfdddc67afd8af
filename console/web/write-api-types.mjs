// Generates src/api/schema.d.ts from the schemas of the admin API's OpenAPI description. With --check,
// fails instead if that file is out of date.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { load } from "js-yaml";
import { compile } from "json-schema-to-typescript";

const source = join(import.meta.dirname, "../../head/http/src/main/resources/io/mainstay/head/http/openapi.yaml");
const target = join(import.meta.dirname, "src/api/schema.d.ts");

/** Rewrites the parts of a schema that the generator would translate badly. */
function adapt(key, value) {
  if (value?.$ref) {
    // A keyword beside a reference would make the generator copy the referenced type.
    return { $ref: value.$ref.replace("#/components/schemas/", "#/definitions/") };
  }
  // An object without declared fields can have any. All others have only the declared ones.
  return value?.type === "object" && !value.properties ? { additionalProperties: true, ...value } : value;
}

const definitions = JSON.parse(JSON.stringify(load(readFileSync(source, "utf8")).components.schemas), adapt);
const types = await compile({ type: "object", definitions }, "AdminApi", {
  bannerComment: "// Generated from openapi.yaml by `npm run types`. Do not edit.",
  additionalProperties: false,
  ignoreMinAndMaxItems: true,
  unreachableDefinitions: true,
});
// The generator notes in each comment that the root schema refers to the type.
const text = types.replace(/( \*\n)? \* This interface was referenced by .*\n \* via .*\n/g, "").replaceAll("/**\n */\n", "");

if (!process.argv.includes("--check")) {
  writeFileSync(target, text);
} else if (readFileSync(target, "utf8") !== text) {
  console.error("src/api/schema.d.ts does not match openapi.yaml: run 'npm run types && npm run build' in console/web");
  process.exitCode = 1;
}
