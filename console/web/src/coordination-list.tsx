import type { ComponentChildren } from "preact";
import type { ListQuery, Page } from "./api";
import { Pager, SortableHeading, useListControls } from "./paging";
import { usePolled } from "./polling";
import { Search, onRowKeyDown } from "./search";

const POLL_INTERVAL_MS = 1_000;

interface Props<T> {
  /** Formats the number of items. */
  total: (n: number) => string;
  /** The label of the search field. */
  search: string;
  noMatch: string;
  /** The message for an empty list. */
  none: string;
  /** The first column gives the default order. */
  columns: { title: string; sort?: string; number?: boolean }[];
  read: (query: ListQuery) => Promise<Page<T>>;
  row: (item: T) => ComponentChildren;
}

/** A list that the node searches, sorts and pages. */
export function CoordinationList<T>({ total, search, noMatch, none, columns, read, row }: Props<T>) {
  const list = useListControls(columns[0]?.sort ?? "");
  const { value: page, problem } = usePolled(search + JSON.stringify(list.part), () => read(list.part), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="coordination-bar">
        <span class="faint">{page !== null && total(page.total)}</span>
        <Search label={search} value={list.part.name} onInput={list.find} />
      </div>
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.found === 0 ? (
        <p class="panel notice">{page.total === 0 ? none : noMatch}</p>
      ) : (
        <>
          <div class="panel scroll">
            <table class="stacks" onKeyDown={onRowKeyDown}>
              <thead>
                <tr>
                  {columns.map(({ title, sort, number = false }) =>
                    sort === undefined ? (
                      <th key={title} scope="col" class={number ? "number" : ""}>{title}</th>
                    ) : (
                      <SortableHeading key={title} list={list} by={sort} number={number}>{title}</SortableHeading>
                    ),
                  )}
                </tr>
              </thead>
              <tbody>{page.items.map(row)}</tbody>
            </table>
          </div>
          <Pager page={page} goToPage={list.goToPage} />
        </>
      )}
    </>
  );
}
