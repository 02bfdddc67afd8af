import type { ComponentChildren } from "preact";
import type { ListQuery, Page } from "./api";
import { t } from "./i18n";
import { type ListControls, Pager, SortableHeading, useListControls } from "./paging";
import { usePolled } from "./polling";
import { Search, onRowKeyDown } from "./search";
import { Text } from "./text";

const POLL_INTERVAL_MS = 2_000;

export interface Column<T> {
  title: string;
  /** The sort key, if the column is sortable. */
  sort?: string;
  /** A name wraps, and a number is aligned to the right. */
  kind?: "name" | "number";
  cell: (item: T) => ComponentChildren;
}

interface TableProps<T> {
  page: Page<T>;
  list: ListControls;
  /** The first is the heading of each row. */
  columns: Column<T>[];
  keyOf: (item: T) => string | number;
}

/** One page of a list as a table, with its pager. */
export function DataTable<T>({ page, list, columns, keyOf }: TableProps<T>) {
  return (
    <div class="list">
      <div class="panel scroll">
        <table class="stacks" onKeyDown={onRowKeyDown}>
          <thead>
            <tr>
              {columns.map(({ title, sort, kind }) =>
                sort === undefined ? (
                  <th key={title} scope="col" class={kind === "number" ? kind : ""}>{title || <span class="unseen">{t("Actions")}</span>}</th>
                ) : (
                  <SortableHeading key={title} list={list} by={sort} number={kind === "number"}>{title}</SortableHeading>
                ),
              )}
            </tr>
          </thead>
          <tbody>
            {page.items.map((item) => (
              <tr key={keyOf(item)}>
                {columns.map(({ title, kind, cell }, at) =>
                  at === 0 ? (
                    <th key={title} scope="row" class={kind}>{cell(item)}</th>
                  ) : (
                    <td key={title} class={kind} data-label={title.toLowerCase()}>{cell(item)}</td>
                  ),
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager page={page} goToPage={list.goToPage} />
    </div>
  );
}

interface ListProps<T> extends Pick<TableProps<T>, "columns" | "keyOf"> {
  /** Formats the number of items. */
  total: (n: number) => string;
  /** The label of the search field. */
  search: string;
  noMatch: string;
  read: (query: ListQuery) => Promise<Page<T>>;
  /** Increases when the list is known to have changed. */
  epoch?: number;
  empty: ComponentChildren;
  /** Distinguishes the URL parameters of a second list on one page. */
  prefix?: string;
  /** The buttons beside the search field. */
  children?: ComponentChildren;
}

/** A list that the node filters, sorts and pages. It is sorted by its first column by default. */
export function PolledList<T>({ total, search, noMatch, read, epoch = 0, empty, columns, keyOf, prefix, children }: ListProps<T>) {
  const list = useListControls(columns[0]?.sort ?? "", prefix);
  const { value: page, problem } = usePolled(search + JSON.stringify(list.part), () => read(list.part), epoch, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title toolbar">
        <p>{page !== null && total(page.total)}</p>
        <Search label={search} value={list.part.name} onInput={list.find} />
        {children}
      </div>
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : page === null ? null : page.found > 0 ? (
        <DataTable page={page} list={list} columns={columns} keyOf={keyOf} />
      ) : (
        <div class="panel notice list">{page.total === 0 ? empty : noMatch}</div>
      )}
    </>
  );
}

/** The link that a click on its row follows. */
export function RowLink({ href, name }: { href: string; name: string }) {
  return (
    <a data-row class="row" href={href}>
      <Text value={name} />
    </a>
  );
}
