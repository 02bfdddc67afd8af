import { fromNode } from "./i18n";

const KINDS: Record<string, string> = { UP: "ok", DOWN: "bad", STARTING: "warn", OUT_OF_SERVICE: "off" };

export function statusLabel(status: string): string {
  return fromNode(status.toLowerCase().replaceAll("_", " "));
}

/** Shows an instance status as text. The colour only repeats it. */
export function Status({ status }: { status: string }) {
  return <span class={`status ${KINDS[status] ?? "off"}`}>{statusLabel(status)}</span>;
}
