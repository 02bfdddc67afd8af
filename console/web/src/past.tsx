import { showAs, usePlace } from "./address";
import { api } from "./api";
import { useFollowed } from "./followed";
import { samples, useLive, type Sample } from "./live";

interface Span {
  title: string;
  spanS: number;
  /** The interval between two samples that the node stores. */
  stepMs: number;
}

const NOW = "5min";
const SPANS: Record<string, Span> = {
  [NOW]: { title: "Last five minutes", spanS: 300, stepMs: 5_000 },
  hour: { title: "Last hour", spanS: 3_600, stepMs: 5_000 },
  day: { title: "Last day", spanS: 86_400, stepMs: 60_000 },
};

export interface Past {
  history: Sample[];
  spanS: number;
}

/**
 * Returns the node's metrics for the time range in the URL. The five-minute range updates every
 * second, and longer ranges as the node records samples.
 */
export function usePast(): Past {
  const { history } = useLive();
  const span = useSpan();
  const { title, spanS, stepMs } = SPANS[span]!;
  const { value } = useFollowed<Sample[]>(
    title,
    async () => (span === NOW ? [] : samples(await api.history(spanS * 1_000, stepMs))),
    0,
    span === NOW ? undefined : Math.max(10_000, stepMs),
  );
  return { history: span === NOW ? history : (value ?? []), spanS };
}

function useSpan(): string {
  const asked = usePlace().shown.get("last") ?? NOW;
  return Object.hasOwn(SPANS, asked) ? asked : NOW;
}

/** The heading above the charts, with the time range selector. */
export function SpanTitle() {
  const span = useSpan();
  return (
    <div class="title span">
      <h2>{SPANS[span]!.title}</h2>
      <div class="choices" role="group" aria-label="Time range">
        {Object.entries({ [NOW]: "5 min", hour: "Hour", day: "Day" }).map(([name, label]) => (
          <button key={name} type="button" aria-pressed={span === name} onClick={() => showAs({ last: name === NOW ? "" : name }, true)}>
            {label}
          </button>
        ))}
      </div>
    </div>
  );
}
