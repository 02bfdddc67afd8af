import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { link, showAs, usePlace } from "./address";
import { api, type Page, type Part } from "./api";
import { count } from "./format";
import { useFollowed } from "./followed";
import { plain } from "./text";

export const SIZE = 50;
const VHOSTS_EVERY_MS = 5_000;
export const DEFAULT_VHOST = "/";

/** Requests only the first page. For lists that are usually short and say so if truncated. */
export const FIRST: Part = { page: 1, pageSize: 100, name: "", sort: "", reverse: false };

export interface PartOf {
  part: Part;
  find: (name: string) => void;
  turn: (page: number) => void;
  order: (sort: string, highestFirst: boolean) => void;
}

/**
 * Returns a list's page, filter and sort order, which are all stored in the URL.
 *
 * @param sort the default sort column
 * @param list a parameter prefix that distinguishes several lists on one page
 */
export function usePart(sort: string, list = ""): PartOf {
  const { shown } = usePlace();
  const read = (name: string) => shown.get(list + name) ?? "";
  const show = (changes: Record<string, string>, step: boolean) =>
    showAs(Object.fromEntries(Object.entries(changes).map(([name, value]) => [list + name, value])), step);
  const part: Part = {
    page: Math.max(1, Math.trunc(Number(read("page"))) || 1),
    pageSize: SIZE,
    name: read("find"),
    sort: read("sort") || sort,
    reverse: read("reverse") === "true",
  };
  return {
    part,
    find: (name) => show({ find: name, page: "" }, false),
    turn: (page) => show({ page: page === 1 ? "" : String(page) }, true),
    order: (by, highestFirst) => {
      const reverse = part.sort === by ? !part.reverse : highestFirst;
      show({ sort: by === sort ? "" : by, reverse: reverse ? "true" : "", page: "" }, true);
    },
  };
}

/**
 * Filters, sorts and pages a list in the browser.
 *
 * @param texts returns an item's searchable strings
 * @param orders the sort key of each sortable column
 */
export function partOf<T>(
  all: T[],
  part: Part,
  texts: (item: T) => string[],
  orders: Record<string, (item: T) => string | number>,
): Page<T> {
  const wanted = part.name.trim().toLowerCase();
  const found = wanted === "" ? [...all] : all.filter((each) => texts(each).some((text) => text.toLowerCase().includes(wanted)));
  const by = orders[part.sort];
  if (by !== undefined) {
    const sign = part.reverse ? -1 : 1;
    // The sort is stable, so equal items keep the server's order.
    found.sort((a, b) => (by(a) === by(b) ? 0 : by(a) < by(b) ? -sign : sign));
  }
  const pages = Math.max(1, Math.ceil(found.length / part.pageSize));
  const page = Math.min(part.page, pages);
  const items = found.slice((page - 1) * part.pageSize, page * part.pageSize);
  return { items, total: all.length, found: found.length, page, pages };
}

interface HeadingProps {
  list: PartOf;
  by: string;
  number?: boolean;
  children: ComponentChildren;
}

/** The heading of a sortable column. */
export function Heading({ list, by, number = false, children }: HeadingProps) {
  const { part, order } = list;
  const sorted = part.sort === by ? (part.reverse ? "descending" : "ascending") : undefined;
  return (
    <th scope="col" class={number ? "number" : ""} aria-sort={sorted}>
      <button type="button" class="row sort" onClick={() => order(by, number)}>
        {children}
      </button>
    </th>
  );
}

export function Pager({ page, turn }: { page: Page<unknown>; turn: (page: number) => void }) {
  if (page.pages <= 1) {
    return null;
  }
  const first = (page.page - 1) * SIZE + 1;
  return (
    <nav class="pager" aria-label="Pagination">
      <button type="button" disabled={page.page <= 1} onClick={() => turn(page.page - 1)}>
        Previous
      </button>
      <span>
        {count(first)} to {count(first + page.items.length - 1)} of {count(page.found)}
      </span>
      <button type="button" disabled={page.page >= page.pages} onClick={() => turn(page.page + 1)}>
        Next
      </button>
    </nav>
  );
}

/** The virtual host selector, shown only if there are several. */
export function Vhosts({ page, vhost }: { page: string[]; vhost: string }) {
  const { value } = useFollowed("vhosts", api.vhosts, 0, VHOSTS_EVERY_MS);
  if (value === null || value.length < 2) {
    return null;
  }
  const [first = "", ...others] = page;
  return (
    <label class="vhost">
      Virtual host{" "}
      <select value={vhost} onChange={(event) => (location.hash = link(first, ...others, event.currentTarget.value))}>
        {value.map((each) => (
          <option key={each.name} value={each.name}>
            {plain(each.name)}
          </option>
        ))}
      </select>
    </label>
  );
}

/** Scrolls to the top on mount, because the previous list may have been scrolled down. */
export function useTop() {
  useEffect(() => scrollTo(0, 0), []);
}
