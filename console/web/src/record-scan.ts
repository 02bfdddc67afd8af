import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError } from "./api";
import type { ScannedRecord, ScannedRecords, TopicScan } from "./api/schema";
import { t } from "./i18n";
import { topicApi } from "./topic-api";

const PAGE_SIZE = 50;
const MAX_ROWS = 500;
const TAIL_INTERVAL_MS = 1_000;

export interface ScanState {
  records: ScannedRecord[];
  busy: boolean;
  /** The offsets that are not scanned yet. */
  remaining: number;
  /** The offsets that retention deleted first, or that a live tail skipped to keep up. */
  skipped: number;
  /** Whether rows were dropped to stay within `MAX_ROWS`. */
  trimmed: boolean;
  problem: string;
}

const EMPTY: ScanState = { records: [], busy: true, remaining: 0, skipped: 0, trimmed: false, problem: "" };

/** Reads the pages of one scan, with one request in flight. */
class RecordScan {
  private state = EMPTY;
  private last: ScannedRecords | null = null;
  private endCursor = "";
  private stopped = false;
  private closed = false;

  constructor(
    private readonly topic: string,
    private readonly query: TopicScan,
    private readonly from: string,
    private readonly show: (state: ScanState) => void,
  ) {}

  /** Appends the next page. */
  more() {
    return this.run(() =>
      this.read(this.last === null ? { from: this.from } : { cursor: this.last.cursor }, (page) => {
        this.last = page;
        this.endCursor ||= page.endCursor;
        const all = [...this.state.records, ...page.items];
        this.update({ records: all.slice(-MAX_ROWS), remaining: page.remaining, skipped: this.state.skipped + page.deleted, trimmed: all.length > MAX_ROWS || this.state.trimmed });
      }),
    );
  }

  /** Prepends the newest of the records that have arrived since the last call. */
  async tail() {
    if (this.state.busy) {
      return;
    }
    if (this.endCursor === "") {
      // The first page has failed.
      await this.more();
      return;
    }
    await this.run(async () => {
      const pages: ScannedRecords[] = [];
      await this.read({ cursor: this.endCursor, follow: true }, (page) => pages.push(page));
      this.endCursor = pages[0]!.endCursor;
      const all = [...pages.flatMap((page) => page.items), ...this.state.records];
      const skipped = pages.reduce((sum, page) => sum + page.deleted, this.state.skipped + pages.at(-1)!.remaining);
      // Once the oldest rows are dropped, the next page would not follow the last row.
      this.update({ records: all.slice(0, MAX_ROWS), skipped, ...(all.length > MAX_ROWS && { trimmed: true, remaining: 0 }) });
    });
  }

  /** Ends a long search after its current request. */
  stop() {
    this.stopped = true;
  }

  close() {
    this.closed = true;
  }

  private async read(start: TopicScan, onPage: (page: ScannedRecords) => void) {
    let position = start;
    for (let count = PAGE_SIZE; count > 0; ) {
      const page = await topicApi.scan(this.topic, { ...this.query, ...position, count });
      onPage(page);
      position = { cursor: page.cursor };
      count = page.remaining === 0 || this.stopped || this.closed ? 0 : count - page.items.length;
    }
  }

  private async run(work: () => Promise<void>) {
    this.stopped = false;
    this.update({ busy: true });
    try {
      await work();
      this.update({ busy: false, problem: "" });
    } catch (failure) {
      this.update({ busy: false, problem: failure instanceof ApiError ? failure.message : t("The node is not responding.") });
    }
  }

  private update(change: Partial<ScanState>) {
    this.state = { ...this.state, ...change };
    if (!this.closed) {
      this.show(this.state);
    }
  }
}

/** Scans a topic, and starts over when the query, `from` or `epoch` changes. */
export function useRecordScan(topic: string, query: TopicScan, from: string, epoch: number, isTailing: boolean) {
  const [state, setState] = useState(EMPTY);
  const scan = useRef<RecordScan | null>(null);
  useEffect(() => {
    const started = new RecordScan(topic, query, from, setState);
    scan.current = started;
    void started.more();
    return () => started.close();
  }, [topic, JSON.stringify(query), from, epoch]);
  useEffect(() => {
    const timer = isTailing ? setInterval(() => void scan.current?.tail(), TAIL_INTERVAL_MS) : 0;
    return () => clearInterval(timer);
  }, [isTailing]);
  return { ...state, more: () => void scan.current?.more(), stop: () => scan.current?.stop() };
}
