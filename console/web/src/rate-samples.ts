import { useEffect, useState } from "preact/hooks";

const MAX_SAMPLES = 300;

/** A sample of a value and its growth rate, taken while the page is open. */
export interface RateSample {
  atMs: number;
  figure: number;
  perS: number | null;
}

/** @param figure the current value, or null if it is not known yet */
export function useRateSamples(figure: number | null, at: unknown): RateSample[] {
  const [samples, setSamples] = useState<RateSample[]>([]);
  useEffect(() => {
    if (figure !== null) {
      const atMs = Date.now();
      setSamples((before) => {
        const last = before.at(-1);
        const perS = last === undefined ? null : (Math.max(0, figure - last.figure) * 1_000) / Math.max(1, atMs - last.atMs);
        return [...before, { atMs, figure, perS }].slice(-MAX_SAMPLES);
      });
    }
  }, [at]);
  return samples;
}
