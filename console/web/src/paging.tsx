import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { link, setViewParams, useHashLocation } from "./hash-router";
import { api, type Page, type ListQuery } from "./api";
import { count } from "./format";
import { t } from "./i18n";
import { usePolled } from "./polling";
import { plainText } from "./text";

export const PAGE_SIZE = 50;
const VHOST_POLL_INTERVAL_MS = 5_000;
export const DEFAULT_VHOST = "/";

/** Requests only the first page. For lists that are usually short and say so if truncated. */
export const FIRST_PAGE: ListQuery = { page: 1, pageSize: 100, name: "", sort: "", reverse: false };

export interface ListControls {
  part: ListQuery;
  find: (name: string) => void;
  goToPage: (page: number) => void;
  order: (sort: string, highestFirst: boolean) => void;
}

/**
 * Returns a list's page, filter and sort order, which are all stored in the URL.
 *
 * @param sort the default sort column
 * @param list a parameter prefix that distinguishes several lists on one page
 */
export function useListControls(sort: string, list = ""): ListControls {
  const { params } = useHashLocation();
  const read = (name: string) => params.get(list + name) ?? "";
  const show = (changes: Record<string, string>, addToHistory: boolean) =>
    setViewParams(Object.fromEntries(Object.entries(changes).map(([name, value]) => [list + name, value])), addToHistory);
  const part: ListQuery = {
    page: Math.max(1, Math.trunc(Number(read("page"))) || 1),
    pageSize: PAGE_SIZE,
    name: read("find"),
    sort: read("sort") || sort,
    reverse: read("reverse") === "true",
  };
  return {
    part,
    find: (name) => show({ find: name, page: "" }, false),
    goToPage: (page) => show({ page: page === 1 ? "" : String(page) }, true),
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
export function pageOf<T>(
  all: T[],
  part: ListQuery,
  texts: (item: T) => string[],
  orders: Record<string, (item: T) => string | number>,
): Page<T> {
  const filter = part.name.trim().toLowerCase();
  const found = filter === "" ? [...all] : all.filter((each) => texts(each).some((text) => text.toLowerCase().includes(filter)));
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
  list: ListControls;
  by: string;
  number?: boolean;
  children: ComponentChildren;
}

/** The heading of a sortable column. */
export function SortableHeading({ list, by, number = false, children }: HeadingProps) {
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

export function Pager({ page, goToPage }: { page: Page<unknown>; goToPage: (page: number) => void }) {
  if (page.pages <= 1) {
    return null;
  }
  const first = (page.page - 1) * PAGE_SIZE + 1;
  return (
    <nav class="pager" aria-label={t("Pagination")}>
      <button type="button" disabled={page.page <= 1} onClick={() => goToPage(page.page - 1)}>
        {t("Previous")}
      </button>
      <span>
        {t("{first} to {last} of {total}", { first: count(first), last: count(first + page.items.length - 1), total: count(page.found) })}
      </span>
      <button type="button" disabled={page.page >= page.pages} onClick={() => goToPage(page.page + 1)}>
        {t("Next")}
      </button>
    </nav>
  );
}

/** The virtual host selector, shown only if there are several. */
export function VhostSelector({ page, vhost }: { page: string[]; vhost: string }) {
  const { value } = usePolled("vhosts", api.vhosts, 0, VHOST_POLL_INTERVAL_MS);
  if (value === null || value.every((each) => each.name === vhost)) {
    return null;
  }
  const [first = "", ...others] = page;
  return (
    <label class="vhost">
      {t("Virtual host")}{" "}
      <select value={vhost} onChange={(event) => (location.hash = link(first, ...others, event.currentTarget.value))}>
        {!value.some((each) => each.name === vhost) && <option value={vhost}>{plainText(vhost)}</option>}
        {value.map((each) => (
          <option key={each.name} value={each.name}>
            {plainText(each.name)}
          </option>
        ))}
      </select>
    </label>
  );
}

/** Scrolls to the top on mount, because the previous list may have been scrolled down. */
export function useScrollToTop() {
  useEffect(() => scrollTo(0, 0), []);
}
