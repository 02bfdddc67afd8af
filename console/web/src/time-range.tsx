import { setViewParams, useHashLocation } from "./hash-router";
import { api } from "./api";
import { t } from "./i18n";
import { usePolled } from "./polling";
import { samples, useLive, type Sample } from "./live";

interface TimeRange {
  title: string;
  spanS: number;
  /** The interval between two samples that the node stores. */
  stepMs: number;
}

const NOW = "5min";
const TIME_RANGES: Record<string, TimeRange> = {
  [NOW]: { title: t("Last five minutes"), spanS: 300, stepMs: 5_000 },
  hour: { title: t("Last hour"), spanS: 3_600, stepMs: 5_000 },
  day: { title: t("Last day"), spanS: 86_400, stepMs: 60_000 },
};

export interface MetricHistory {
  history: Sample[];
  spanS: number;
}

/**
 * Returns the node's metrics for the time range in the URL. The five-minute range updates every
 * second, and longer ranges as the node records samples.
 */
export function useMetricHistory(): MetricHistory {
  const { history } = useLive();
  const span = useTimeRange();
  const { title, spanS, stepMs } = TIME_RANGES[span]!;
  const { value } = usePolled<Sample[]>(
    title,
    async () => (span === NOW ? [] : samples(await api.history(spanS * 1_000, stepMs))),
    0,
    span === NOW ? undefined : Math.max(10_000, stepMs),
  );
  return { history: span === NOW ? history : (value ?? []), spanS };
}

function useTimeRange(): string {
  const requested = useHashLocation().params.get("last") ?? NOW;
  return Object.hasOwn(TIME_RANGES, requested) ? requested : NOW;
}

/** The heading above the charts, with the time range selector. */
export function TimeRangeTitle() {
  const span = useTimeRange();
  return (
    <div class="title span">
      <h2>{TIME_RANGES[span]!.title}</h2>
      <div class="choices" role="group" aria-label={t("Time range")}>
        {Object.entries({ [NOW]: t("5 min"), hour: t("Hour"), day: t("Day") }).map(([name, label]) => (
          <button key={name} type="button" aria-pressed={span === name} onClick={() => setViewParams({ last: name === NOW ? "" : name }, true)}>
            {label}
          </button>
        ))}
      </div>
    </div>
  );
}
