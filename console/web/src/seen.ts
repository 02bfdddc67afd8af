import { useEffect, useState } from "preact/hooks";

const KEPT = 300;

/** A sample of a value and its growth rate, taken while the page is open. */
export interface Seen {
  atMs: number;
  figure: number;
  perS: number | null;
}

/** @param figure the current value, or null if it is not known yet */
export function useSeen(figure: number | null, at: unknown): Seen[] {
  const [seen, setSeen] = useState<Seen[]>([]);
  useEffect(() => {
    if (figure !== null) {
      const atMs = Date.now();
      setSeen((before) => {
        const last = before.at(-1);
        const perS = last === undefined ? null : (Math.max(0, figure - last.figure) * 1_000) / Math.max(1, atMs - last.atMs);
        return [...before, { atMs, figure, perS }].slice(-KEPT);
      });
    }
  }, [at]);
  return seen;
}
