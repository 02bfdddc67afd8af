import { useState } from "preact/hooks";
import { t } from "./i18n";
import { indented } from "./json";
import { Payload } from "./text";

const MAX_SHOWN_CHARACTERS = 256 << 10;
const ROW_BYTES = 16;
const HEX = t("Hex");
const TEXT = t("Text");

export function bytesOf(value: string, encoding: string): Uint8Array<ArrayBuffer> {
  return encoding === "base64" ? Uint8Array.from(atob(value), (each) => each.charCodeAt(0)) : new TextEncoder().encode(value);
}

/** Formats enough bytes to fill the viewer. */
function hexDump(bytes: Uint8Array): string {
  let dump = "";
  for (let at = 0; at < bytes.length && dump.length <= MAX_SHOWN_CHARACTERS; at += ROW_BYTES) {
    const row = [...bytes.subarray(at, at + ROW_BYTES)];
    const hex = row.map((each) => each.toString(16).padStart(2, "0")).join(" ");
    const ascii = row.map((each) => (each >= 0x20 && each < 0x7f ? String.fromCharCode(each) : ".")).join("");
    dump += `${at.toString(16).padStart(4, "0")}  ${hex.padEnd(3 * ROW_BYTES)} ${ascii}\n`;
  }
  return dump;
}

/** Shows a payload as formatted JSON, as it is, or as a hex dump. */
export function PayloadViewer({ title, value, encoding }: { title: string; value: string; encoding: string }) {
  const json = encoding === "text" ? indented(value) : null;
  const views = encoding === "base64" ? [HEX, "Base64"] : json === null ? [TEXT, HEX] : ["JSON", TEXT, HEX];
  const [chosen, setChosen] = useState("");
  const view = views.includes(chosen) ? chosen : views[0];
  return (
    <div class="viewer">
      <header>
        <h3>{title}</h3>
        <div class="choices" role="group" aria-label={t("Format")}>
          {views.map((each) => (
            <button key={each} type="button" aria-pressed={each === view} onClick={() => setChosen(each)}>{each}</button>
          ))}
        </div>
      </header>
      <Payload value={view === "JSON" ? json! : view === HEX ? hexDump(bytesOf(value, encoding)) : value} max={MAX_SHOWN_CHARACTERS} />
    </div>
  );
}
