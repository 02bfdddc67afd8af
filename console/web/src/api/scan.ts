/** Searches lists that the node only scans by cursor. */

const PAGE_SIZE = 50;
/** Bound one search, with and without a match so far. The user continues it from the returned cursor. */
const MAX_REQUESTS = 20;
const MAX_REQUESTS_WITHOUT_MATCH = 1_000;

export interface Scanned<T> {
  items: T[];
  cursor?: string;
}

let latestScan = 0;

/**
 * Reads until it has a page of matches, or until a later scan starts.
 *
 * @param read returns the matches of one step
 * @param exact the item that has the searched name, which comes first so that it needs no scan
 */
export async function scan<T>(read: (cursor: string, step: number) => Promise<Scanned<T>>, cursor: string, exact: T[] = []): Promise<Scanned<T>> {
  const number = ++latestScan;
  const isCurrent = () => number === latestScan;
  let found: Scanned<T> = { items: exact, cursor };
  for (let step = 0; isCurrent() && found.cursor !== undefined && found.items.length < PAGE_SIZE && step < (found.items.length > 0 ? MAX_REQUESTS : MAX_REQUESTS_WITHOUT_MATCH); step++) {
    const next = await read(found.cursor, step);
    found = { ...next, items: [...found.items, ...next.items] };
  }
  return found;
}
