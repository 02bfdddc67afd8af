import { useEffect, useState } from "preact/hooks";
import type { QueueTotals } from "./api/schema";
import { count, figure, rateOf } from "./format";
import { t } from "./i18n";
import { Plot } from "./plot";

const HISTORY = 300;

const perSecond = (n: number) => rateOf(figure(n));

/** Charts the stats of a queue or a virtual host, from samples that it collects while the page is open. */
export function QueuePlots({ current }: { current: QueueTotals | undefined }) {
  const [history, setHistory] = useState<(QueueTotals & { atMs: number })[]>([]);
  useEffect(() => {
    if (current !== undefined) {
      setHistory((before) => [...before.slice(1 - HISTORY), { ...current, atMs: Date.now() }]);
    }
  }, [current]);
  return (
    <>
      <h2 class="span">
        {t("Last five minutes")}
        {history.length < HISTORY && <small>{t("recorded while this page is open")}</small>}
      </h2>
      <div class="plots four">
        <Plot title={t("Ready")} hint={t("Messages ready for delivery")} history={history} value={(s) => s.ready} format={count} minScale={10} />
        <Plot title={t("Unacked")} hint={t("Messages delivered but not yet acknowledged")} history={history} value={(s) => s.unacked} format={count} minScale={10} />
        <Plot title={t("Published")} hint={t("Messages accepted, counted once for each queue")} history={history} value={(s) => s.publishRate} format={perSecond} minScale={1} />
        <Plot title={t("Delivered")} hint={t("Messages delivered to consumers")} history={history} value={(s) => s.deliverRate} format={perSecond} minScale={1} />
      </div>
    </>
  );
}
