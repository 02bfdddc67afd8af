import { type Column, DataTable } from "./data-table";
import { t } from "./i18n";
import { useListControls } from "./paging";

interface Props<T> {
  page: { items: T[]; cursor?: string };
  columns: Column<T>[];
  /** Shown only if the scan is complete, and has found nothing. */
  empty: string;
  /** The cursors that led to this page, the latest first. */
  cursors: string[];
  setCursors: (cursors: string[]) => void;
}

/** One page of a scan. The number of pages is unknown. */
export function CursorTable<T>({ page: { items, cursor }, columns, empty, cursors, setCursors }: Props<T>) {
  const list = useListControls("");
  return (
    <>
      {items.length === 0 ? (
        <p class="panel notice list">{cursor !== undefined ? t("No match so far. Next continues the search.") : cursors.length > 0 ? t("No further items.") : empty}</p>
      ) : (
        <DataTable page={{ items, page: 1, pages: 1, total: items.length, found: items.length }} list={list} columns={columns} keyOf={(item) => items.indexOf(item)} />
      )}
      {(cursors.length > 0 || cursor !== undefined) && (
        <nav class="pager" aria-label={t("Pagination")}>
          <button type="button" disabled={cursors.length === 0} onClick={() => setCursors(cursors.slice(1))}>{t("Previous")}</button>
          <span>{t("Page {value}", { value: cursors.length + 1 })}</span>
          <button type="button" disabled={cursor === undefined} onClick={() => setCursors([cursor ?? "0", ...cursors])}>{t("Next")}</button>
        </nav>
      )}
    </>
  );
}
