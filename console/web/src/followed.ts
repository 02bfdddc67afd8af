import { useEffect, useRef, useState } from "preact/hooks";
import { Refusal } from "./api";

const NOT_SOONER_MS = 250;

interface Followed<T> {
  value: T | null;
  /** True if the node returned 404. */
  gone: boolean;
  /** The node's error message, or empty. */
  problem: string;
}

/**
 * Returns the latest result of `read`.
 *
 * Reads again when `epoch` increases, and every `everyMs` if that is set and the resource exists.
 * Changes in quick succession cause one request. A response for a previous `key` is discarded.
 */
export function useFollowed<T>(key: string, read: () => Promise<T>, epoch: number, everyMs?: number): Followed<T> {
  const [followed, setFollowed] = useState<Followed<T> & { key: string }>({ key, value: null, gone: false, problem: "" });
  const reader = useRef(new Reader());
  useEffect(() => {
    reader.current.begin(read, everyMs, (value, gone, problem) =>
      setFollowed((before) => ({ key, value: value ?? (before.key === key ? before.value : null), gone, problem })),
    );
    return () => reader.current.end();
  }, [key]);
  useEffect(() => reader.current.soon(), [key, epoch]);
  return followed.key === key ? followed : { value: null, gone: false, problem: "" };
}

/** Reads in flight. */
const reads = new Set<Promise<unknown>>();
let changes = 0;
let changedMs = -Infinity;

/**
 * Runs a write with polling paused, so that no page requests a resource that the write deletes.
 * Polling resumes shortly afterwards, when the next page is displayed.
 */
export async function withoutPolling(change: () => Promise<void>): Promise<void> {
  changes++;
  try {
    await Promise.allSettled(reads);
    await change();
  } finally {
    changes--;
    changedMs = performance.now();
  }
}

/** Polls one resource, with at most one request in flight and one pending. */
class Reader {
  private generation = 0;
  private timer = 0;
  private busy = false;
  private again = false;
  private lastMs = 0;
  private read: () => Promise<unknown> = async () => null;
  private show: (value: never, gone: boolean, problem: string) => void = () => {};
  private everyMs: number | undefined;

  begin<T>(read: () => Promise<T>, everyMs: number | undefined, show: (value: T | null, gone: boolean, problem: string) => void) {
    this.generation++;
    this.read = read;
    this.everyMs = everyMs;
    this.show = show as typeof this.show;
    this.busy = false;
    this.again = false;
    this.lastMs = 0;
  }

  end() {
    this.generation++;
    clearTimeout(this.timer);
  }

  soon() {
    if (this.busy) {
      this.again = true;
      return;
    }
    this.in(Math.max(0, this.lastMs + NOT_SOONER_MS - performance.now()));
  }

  private in(ms: number) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => void this.now(), ms);
  }

  private async now() {
    if (this.lastMs > 0 && (changes > 0 || performance.now() - changedMs < NOT_SOONER_MS)) {
      this.in(NOT_SOONER_MS);
      return;
    }
    const generation = this.generation;
    this.busy = true;
    this.lastMs = performance.now();
    let value: unknown = null;
    let gone = false;
    let problem = "";
    const read = this.read();
    reads.add(read);
    try {
      value = await read;
    } catch (failure) {
      // `Live` detects and reports a lost connection.
      gone = failure instanceof Refusal && failure.status === 404;
      problem = failure instanceof Refusal && !gone && failure.status !== 401 ? failure.message : "";
    }
    reads.delete(read);
    if (generation !== this.generation) {
      return;
    }
    this.busy = false;
    if (value !== null || gone || problem !== "") {
      this.show(value as never, gone, problem);
    }
    if (this.again) {
      this.again = false;
      this.soon();
    } else if (this.everyMs !== undefined && !gone) {
      this.in(this.everyMs);
    }
  }
}
