import { useEffect, useRef, useState } from "preact/hooks";
import { redisApi } from "../api/redis";
import type { RedisReply } from "../api/schema";
import { Dialog, errorMessage, InputError } from "../dialog";
import { t } from "../i18n";
import { Payload, Text } from "../text";

const MAX_ENTRIES = 50;
const ESCAPES: Record<string, string> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };
const BACKSLASH = "\\x5c";
const WORD = /([^ \t"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|[^'])*)')?(?:[ \t]+|$)/sy;

/** Splits a line by the quoting rules of redis-cli. The node decodes `\xNN`, so a literal backslash is sent as one. */
function argumentsOf(line: string): string[] {
  const literal = (text: string) => text.replaceAll("\\", BACKSLASH);
  const unescaped = (text: string) => text.replace(/\\(x[\da-fA-F]{2}|.)/gs, (whole, code: string) => (code.length > 1 ? whole : (ESCAPES[code] ?? literal(code))));
  const words: string[] = [];
  for (WORD.lastIndex = 0; WORD.lastIndex < line.length; ) {
    const match = WORD.exec(line);
    if (match === null) {
      throw new InputError(t("The command has unbalanced quotes."));
    }
    const [, bare = "", doubleQuoted = "", singleQuoted = ""] = match;
    words.push(literal(bare) + unescaped(doubleQuoted) + literal(singleQuoted.replaceAll("\\'", "'")));
  }
  return words;
}

/** Runs one command at a time. The history stays in this component, because commands may hold secrets. */
export function CommandLine({ database, onReply }: { database: number; onReply: () => void }) {
  const [entries, setEntries] = useState<(RedisReply & { line: string })[]>([]);
  const [line, setLine] = useState("");
  const [stepsBack, setStepsBack] = useState(0);
  const [isBusy, setBusy] = useState(false);
  const [isConfirming, setConfirming] = useState(false);
  const log = useRef<HTMLDivElement>(null);
  useEffect(() => void log.current?.scrollTo(0, log.current.scrollHeight), [entries]);
  const run = async () => {
    setBusy(true);
    setLine("");
    setStepsBack(0);
    let reply: RedisReply;
    try {
      reply = await redisApi.command(database, argumentsOf(line.trim()));
    } catch (failure) {
      reply = { text: errorMessage(failure), error: true, truncated: false };
    }
    setEntries((before) => [...before, { ...reply, line }].slice(-MAX_ENTRIES));
    setBusy(false);
    onReply();
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (/^\W*flush(all|db)\b/i.test(line)) {
      setConfirming(true);
    } else if (line.trim() !== "") {
      void run();
    }
  };
  const recall = (event: KeyboardEvent) => {
    const steps = { ArrowUp: stepsBack + 1, ArrowDown: stepsBack - 1 }[event.key];
    // An input method uses the arrow keys to select a candidate.
    if (steps !== undefined && steps >= 0 && steps <= entries.length && !event.isComposing) {
      event.preventDefault();
      setStepsBack(steps);
      setLine(entries[entries.length - steps]?.line ?? "");
    }
  };
  return (
    <section class="panel command-line" aria-label={t("Command line")}>
      <div ref={log} role="log">
        {entries.map((entry, at) => (
          <div key={at}>
            <code class="faint">{"> "}<Text value={entry.line} /></code>
            <div class={entry.error ? "bad" : ""}><Payload value={entry.text} max={Infinity} /></div>
            {entry.truncated && <span class="tag warn">{t("truncated")}</span>}
          </div>
        ))}
      </div>
      <form onSubmit={submit}>
        <input name="command" aria-label={t("Command")} placeholder={t("A Redis command, such as HGETALL cart:42")} autocomplete="off" autocapitalize="off" spellcheck={false} value={line} onInput={(event) => setLine(event.currentTarget.value)} onKeyDown={recall} />
        <button type="submit" disabled={isBusy}>{t("Run")}</button>
      </form>
      {isConfirming && (
        <Dialog title={t("Delete all keys")} action={t("Delete")} danger run={run} close={() => setConfirming(false)}>
          <p>{/flushall/i.test(line) ? t("This deletes the keys of all databases in this namespace.") : t("This deletes the keys of database {database}.", { database })}</p>
        </Dialog>
      )}
    </section>
  );
}
