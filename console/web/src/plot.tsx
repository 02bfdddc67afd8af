import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { bytes, mark, timeOfDay } from "./format";
import { verbatim } from "./i18n";

/** The minimum time window. A newly opened page shows a short window instead of an empty chart. */
const MIN_WINDOW_S = 60;
const HEIGHT = 132;
const POWERS_OF_TWO = Array.from({ length: 48 }, (_, power) => 2 ** power);

interface Timed {
  atMs: number;
}

interface Props<S extends Timed> {
  title: string;
  /** A tooltip that explains the metric. */
  hint: string;
  history: S[];
  value: (sample: S) => number | null;
  format: (n: number) => string;
  /** The lowest maximum of the y axis, so that noise near zero does not look like a spike. */
  minScale: number;
  /** True if the metric is in bytes, which puts the ticks at whole KiB and MiB. */
  inBytes?: boolean;
  /** The time range in seconds. */
  spanS?: number;
}

/** A time series chart. All charts share one cursor, and the heading shows the value under it. */
export function Plot<S extends Timed>({ title, hint, history, value, format, minScale, inBytes = false, spanS = 300 }: Props<S>) {
  const root = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [pointed, setPointed] = useState<number | null>(null);
  const [themes, setThemes] = useState(0);

  useEffect(() => {
    const onThemeChange = () => setThemes((n) => n + 1);
    addEventListener("themechange", onThemeChange);
    return () => removeEventListener("themechange", onThemeChange);
  }, []);

  useEffect(() => {
    const element = root.current!;
    const chart = new uPlot(options(element, inBytes, minScale, spanS, setPointed), [[], []], element);
    plot.current = chart;
    const resized = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: HEIGHT }));
    resized.observe(element);
    return () => {
      resized.disconnect();
      chart.destroy();
    };
  }, [themes, spanS]);

  useEffect(() => {
    plot.current!.setData([history.map((s) => s.atMs / 1000), history.map(value)]);
  }, [history, themes, spanS]);

  const shown = pointed === null ? history.at(-1) : history[pointed];
  const figure = shown === undefined ? null : value(shown);
  const text = figure === null ? "–" : format(figure);
  return (
    <section class="panel plot" aria-label={`${title}: ${text}`}>
      <header title={hint}>
        <h3>{title}</h3>
        <span class="figure">
          {pointed !== null && shown !== undefined && <small>{timeOfDay(shown.atMs)}</small>}
          {text}
        </span>
      </header>
      <div ref={root} aria-hidden="true" />
    </section>
  );
}

function options(
  element: HTMLElement,
  inBytes: boolean,
  minScale: number,
  spanS: number,
  setPointed: (index: number | null) => void,
): uPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  const font = verbatim(`11px ${style.fontFamily}`);
  const lines = { stroke: colour("--line"), width: 1 };
  const axis = { stroke: colour("--ink-2"), font, grid: lines, ticks: { show: false } };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    // Leave room for half of the last time label.
    padding: [8, 26, 0, 0],
    legend: { show: false },
    cursor: {
      sync: { key: "overview", setSeries: false },
      y: false,
      drag: { setScale: false, x: false, y: false },
      points: { size: 6 },
    },
    scales: {
      x: {
        range: (_, from, to) => {
          const end = Number.isFinite(to) ? to : Date.now() / 1000;
          const span = Number.isFinite(from) ? end - from : 0;
          return [end - Math.min(spanS, Math.max(MIN_WINDOW_S, span)), end];
        },
      },
      y: { range: (_, __, max) => [0, Math.max(minScale, (max ?? 0) * 1.1)] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        gap: 6,
        space: 100,
        values: (_, ticks) => ticks.map((s) => (spanS > 300 ? timeOfDay(s * 1000).slice(0, 5) : timeOfDay(s * 1000))),
        incrs: [10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 14_400, 21_600],
      },
      {
        ...axis,
        size: 62,
        gap: 6,
        space: 30,
        values: (_, ticks) => ticks.map((n) => (inBytes ? bytes(n, mark) : mark(n))),
        ...(inBytes ? { incrs: POWERS_OF_TWO } : {}),
      },
    ],
    series: [
      {},
      {
        stroke: colour("--accent"),
        fill: colour("--accent-wash"),
        width: 1.5,
        points: { show: false },
        spanGaps: true,
      },
    ],
    hooks: { setCursor: [(u) => setPointed(u.cursor.idx ?? null)] },
  };
}
