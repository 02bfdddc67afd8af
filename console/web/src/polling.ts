import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError } from "./api";
import { hasDraft } from "./draft";

const MIN_INTERVAL_MS = 250;
const NOT_FOUND_INTERVAL_MS = 3_000;

interface Polled<T> {
  value: T | null;
  /** True if the node returned 404. */
  notFound: boolean;
  /** The node's error message, or empty. */
  problem: string;
}

/**
 * Returns the latest result of `read`.
 *
 * Reads again when `epoch` increases, and every `intervalMs` if that is set, except behind a draft.
 * Changes in quick succession cause one request. A response for a previous `key` is discarded.
 */
export function usePolled<T>(key: string, read: () => Promise<T>, epoch: number, intervalMs?: number): Polled<T> {
  const [polled, setPolled] = useState<Polled<T> & { key: string }>({ key, value: null, notFound: false, problem: "" });
  const poller = useRef(new Poller());
  useEffect(() => {
    poller.current.start(read, intervalMs, (value, notFound, problem) =>
      setPolled((before) => ({ key, value: value ?? (before.key === key ? before.value : null), notFound, problem })),
    );
    return () => poller.current.stop();
  }, [key]);
  useEffect(() => poller.current.requestPoll(), [key, epoch]);
  return polled.key === key ? polled : { value: null, notFound: false, problem: "" };
}

/** The pollers whose last read got no response. */
const unanswered = new Set<Poller>();

export const hasStaleData = () => unanswered.size > 0;

/** Reads in flight. */
const reads = new Set<Promise<unknown>>();
let changes = 0;
let changedMs = -Infinity;

/**
 * Runs a write with polling paused, so that no page requests a resource that the write deletes.
 * Polling resumes shortly afterwards, when the next page is displayed.
 */
export async function withoutPolling<T>(change: () => Promise<T>): Promise<T> {
  changes++;
  try {
    await Promise.allSettled(reads);
    return await change();
  } finally {
    changes--;
    changedMs = performance.now();
  }
}

/** Polls one resource, with at most one request in flight and one pending. */
class Poller {
  private generation = 0;
  private timer = 0;
  private busy = false;
  private pending = false;
  private lastMs = 0;
  private read: () => Promise<unknown> = async () => null;
  private show: (value: never, notFound: boolean, problem: string) => void = () => {};
  private intervalMs: number | undefined;

  start<T>(read: () => Promise<T>, intervalMs: number | undefined, show: (value: T | null, notFound: boolean, problem: string) => void) {
    this.generation++;
    this.read = read;
    this.intervalMs = intervalMs;
    this.show = show as typeof this.show;
    this.busy = false;
    this.pending = false;
    this.lastMs = 0;
  }

  stop() {
    this.generation++;
    unanswered.delete(this);
    clearTimeout(this.timer);
  }

  requestPoll() {
    if (this.busy) {
      this.pending = true;
      return;
    }
    this.in(Math.max(0, this.lastMs + MIN_INTERVAL_MS - performance.now()));
  }

  private in(ms: number) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.now(), ms);
  }

  private async now() {
    if (this.lastMs > 0 && (changes > 0 || hasDraft() || performance.now() - changedMs < MIN_INTERVAL_MS)) {
      this.in(MIN_INTERVAL_MS);
      return;
    }
    const generation = this.generation;
    this.busy = true;
    this.lastMs = performance.now();
    let value: unknown = null;
    let notFound = false;
    let problem = "";
    let isAnswered = true;
    const read = this.read();
    reads.add(read);
    try {
      value = await read;
    } catch (failure) {
      isAnswered = failure instanceof ApiError;
      notFound = failure instanceof ApiError && failure.status === 404;
      problem = failure instanceof ApiError && !notFound && failure.status !== 401 ? failure.message : "";
    }
    reads.delete(read);
    if (generation !== this.generation) {
      return;
    }
    this.busy = false;
    unanswered[isAnswered ? "delete" : "add"](this);
    if (value !== null || notFound || problem !== "") {
      this.show(value as never, notFound, problem);
    }
    if (this.pending) {
      this.pending = false;
      this.requestPoll();
    } else if (!isAnswered) {
      this.in(this.intervalMs ?? NOT_FOUND_INTERVAL_MS);
    } else if (this.intervalMs !== undefined) {
      this.in(notFound ? Math.max(this.intervalMs, NOT_FOUND_INTERVAL_MS) : this.intervalMs);
    }
  }
}
