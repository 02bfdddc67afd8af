import { type Column, DataTable } from "../data-table";
import { pageOf, useListControls } from "../paging";

interface Props<T> {
  /** Distinguishes the tables of one page in the URL. */
  id: string;
  items: T[];
  columns: Column<T>[];
  empty: string;
}

/** A table of items that are all loaded. A sort key names a numeric field. */
export function LocalTable<T>({ id, items, columns, empty }: Props<T>) {
  const list = useListControls("", id + "-");
  if (items.length === 0) {
    return <p class="panel notice">{empty}</p>;
  }
  const orders = Object.fromEntries(columns.flatMap(({ sort }) => (sort === undefined ? [] : [[sort, (each: T) => Number(each[sort as keyof T])]])));
  return <DataTable page={pageOf(items, list.part, () => [], orders)} list={list} columns={columns} keyOf={(each) => items.indexOf(each)} />;
}
