// Writes the checksums of the sources (sources.sha256) and of the build output (files.sha256) in
// sha256sum format. A test verifies both. The server serves the files listed in the second.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";

const sources = import.meta.dirname;
const page = join(sources, "../src/main/resources/console");

function list(directory, isIncluded) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)).split(sep).join("/"))
    .filter(isIncluded)
    .sort()
    .map((path) => `${sha256(join(directory, path))}  ${path}\n`)
    .join("");
}

function sha256(file) {
  return createHash("sha256").update(readFileSync(file)).digest("hex");
}

writeFileSync(join(page, "files.sha256"), list(page, (path) => !path.endsWith(".sha256")));
writeFileSync(join(page, "sources.sha256"), list(sources, (path) => !path.startsWith("node_modules/")));
