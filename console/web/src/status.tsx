const KINDS: Record<string, string> = { UP: "ok", DOWN: "bad", STARTING: "warn", OUT_OF_SERVICE: "off" };

/** Shows an instance status as text. The colour only repeats it. */
export function Status({ status }: { status: string }) {
  return <span class={`status ${KINDS[status] ?? "off"}`}>{status.toLowerCase().replaceAll("_", " ")}</span>;
}
