import { useState } from "preact/hooks";
import { api } from "./api";
import type { RouteVersion } from "./api/schema";
import { type Column, DataTable } from "./data-table";
import { Dialog } from "./dialog";
import { count, dateTime } from "./format";
import { fromNode, t, tx } from "./i18n";
import { LineDiff } from "./line-diff";
import { live } from "./live";
import { PAGE_SIZE, Pager, pageOf, useListControls } from "./paging";
import { usePolled } from "./polling";
import { Text } from "./text";

const POLL_INTERVAL_MS = 2_000;

/** Lists the versions of the routes with their changes, and rolls back to one. */
export function RouteHistory() {
  const list = useListControls("");
  const [epoch, setEpoch] = useState(0);
  const { value: versions, problem } = usePolled("route versions", api.routeVersions, epoch, POLL_INTERVAL_MS);
  const [chosen, setChosen] = useState<number | null>(null);
  const [rollback, setRollback] = useState<{ from: number; to: number } | null>(null);
  const latest = versions?.[0]?.revision;
  if (versions === null || latest === undefined) {
    return versions === null && problem === "" ? null : <p class="panel notice">{problem || t("No changes yet.")}</p>;
  }
  const selected = chosen ?? latest;
  // A user who is bound to namespaces sees only the versions that changed their routes.
  const seesAll = !live.isBound;
  const columns: Column<RouteVersion>[] = [
    {
      title: t("Change"),
      kind: "name",
      cell: (each) => (
        <>
          <button data-row type="button" class="row" aria-current={each.revision === selected} onClick={() => setChosen(each.revision)}><Text value={fromNode(each.what)} /></button>
          {seesAll && each.revision === latest && <span class="tag accent">{t("current")}</span>}
          <small class="below">{tx("{time} by {by}", { time: dateTime(each.atMs), by: <Text value={each.by || t("anonymous")} /> })}</small>
        </>
      ),
    },
    { title: t("Revision"), kind: "number", cell: (each) => each.revision },
    { title: t("Routes"), kind: "number", cell: (each) => count(each.routes) },
  ];
  return (
    <div class="whole halves versions">
      <DataTable page={pageOf(versions, list.part, () => [], {})} list={list} columns={columns} keyOf={(each) => each.revision} />
      <div>
        <div class="title">
          <p>{t("Changes of revision {selected}", { selected })}</p>
          {live.canWrite && seesAll && selected !== latest && <button type="button" onClick={() => setRollback({ from: latest, to: selected })}>{t("Roll back to this…")}</button>}
        </div>
        <Changes key={selected} to={selected} />
      </div>
      {rollback !== null && (
        <Dialog
          title={t("Roll back to revision {to}", { to: rollback.to })}
          action={t("Roll back")}
          scope=""
          danger
          wide
          close={() => setRollback(null)}
          run={async () => {
            await api.restoreRoutes(rollback.to, rollback.from);
            setChosen(null);
            setEpoch(epoch + 1);
          }}
        >
          <p>{t("This makes the following changes, in all namespaces. It creates a new revision, so it can be undone.")}</p>
          <Changes {...rollback} />
        </Dialog>
      )}
    </div>
  );
}

function Changes({ from, to }: { from?: number; to: number }) {
  const [page, setPage] = useState(1);
  const { value, notFound, problem } = usePolled(`diff ${from} ${to} ${page}`, () => api.routeDiff(to, from, page, PAGE_SIZE), 0);
  if (value === null) {
    return <p class="panel notice">{notFound ? t("The revision to compare with is no longer retained.") : problem || t("Loading…")}</p>;
  }
  return (
    <div>
      {value.total === 0 && <p class="panel notice">{t("No differences.")}</p>}
      {value.items.map((each) => <LineDiff key={each.name} {...each} />)}
      <Pager page={value} goToPage={setPage} />
    </div>
  );
}
