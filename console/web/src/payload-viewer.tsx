import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { errorMessage, InputError } from "./dialog";
import { DownloadButton } from "./download-button";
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

export interface Content {
  payload: string;
  encoding: string;
  truncated: boolean;
}

/**
 * Shows the start of a payload, and loads the rest on request.
 *
 * @param load returns nothing if the message is gone
 * @param children renders what else the loaded message has
 */
export function WholePayload<T extends Content>({ title, start, load, children }: { title: string; start: T; load: () => Promise<T | undefined>; children?: (content: T) => ComponentChildren }) {
  const [content, setContent] = useState(start);
  const [problem, setProblem] = useState("");
  const loadWhole = async () => {
    try {
      const whole = await load();
      if (whole === undefined || whole.truncated) {
        throw new InputError(t("The value has changed, or is too large to load whole. Use a client."));
      }
      setContent(whole);
      setProblem("");
    } catch (failure) {
      setProblem(errorMessage(failure));
    }
  };
  return (
    <div class="stack">
      {children?.(content)}
      <PayloadViewer title={title} value={content.payload} encoding={content.encoding} isWhole={!content.truncated} />
      {content.truncated && <p>{t("This is only the start.")} <button type="button" onClick={() => void loadWhole()}>{t("Load whole value")}</button></p>}
      {problem !== "" && <p class="bad" role="alert">{problem}</p>}
    </div>
  );
}

/** Shows a payload as formatted JSON, as it is, or as a hex dump. One that is longer than the viewer can still be downloaded. */
export function PayloadViewer({ title, value, encoding, isWhole = true }: { title: string; value: string; encoding: string; isWhole?: boolean }) {
  const json = useMemo(() => (encoding !== "base64" ? indented(value) : null), [value, encoding]);
  const views = encoding === "base64" ? [HEX, "Base64"] : json === null ? [TEXT, HEX] : ["JSON", TEXT, HEX];
  const [chosen, setChosen] = useState("");
  const view = views.includes(chosen) ? chosen : views[0];
  // The start of the value has more bytes than the dump shows.
  const shown = useMemo(() => (view === "JSON" ? json! : view === HEX ? hexDump(bytesOf(value.slice(0, MAX_SHOWN_CHARACTERS), encoding)) : value), [value, encoding, view]);
  return (
    <div class="viewer">
      <header>
        <h3>{title}</h3>
        <div class="choices" role="group" aria-label={t("Format")}>
          {views.map((each) => (
            <button key={each} type="button" aria-pressed={each === view} onClick={() => setChosen(each)}>{each}</button>
          ))}
        </div>
        {isWhole && <DownloadButton name="value.bin" load={async () => new Blob([bytesOf(value, encoding)])} />}
      </header>
      <Payload value={shown} max={MAX_SHOWN_CHARACTERS} />
    </div>
  );
}
