import { useState } from "preact/hooks";
import type { DocumentVersion } from "../api/schema";
import { type Column, DataTable } from "../data-table";
import { dateTime } from "../format";
import { t, tx } from "../i18n";
import { live } from "../live";
import { pageOf, useListControls } from "../paging";
import { Text } from "../text";
import { VersionDiff } from "./diff";

const CHANGES = { CREATE: t("created"), UPDATE: t("updated"), REMOVE: t("deleted"), ROLLBACK: t("rolled back"), PROMOTE: t("promoted") };

export function authorOf({ user, source }: DocumentVersion): string {
  const name = user || t("anonymous");
  return source ? t("by {name} from {source}", { name, source }) : t("by {name}", { name });
}

/** @param versions newest first; at least one */
export function DocumentHistory({ versions, rollBack }: { versions: DocumentVersion[]; rollBack: (to: DocumentVersion) => void }) {
  const list = useListControls("");
  const [chosen, setChosen] = useState(0);
  const selected = versions.find((each) => each.revision === chosen) ?? versions[0]!;
  const columns: Column<DocumentVersion>[] = [
    {
      title: t("Version"),
      kind: "name",
      cell: (each) => (
        <>
          <button data-row type="button" class="row" aria-current={each === selected} onClick={() => setChosen(each.revision)}>{t("Revision {revision}", { revision: each.revision })}</button>
          {each.current && <span class="tag accent">{t("current")}</span>}
          {each.gray && <span class="tag warn">{tx("gray: {name}", { name: <Text value={each.gray.name} /> })}</span>}
          <small class="below">{dateTime(each.timeMs)} <Text value={authorOf(each)} /></small>
        </>
      ),
    },
    { title: t("Change"), cell: (each) => CHANGES[each.operation] },
  ];
  return (
    <div class="whole halves versions">
      <DataTable page={pageOf(versions, list.part, () => [], {})} list={list} columns={columns} keyOf={(each) => each.revision} />
      {live.canWrite && (
        <div>
          <div class="title">
            <p>{t("Changes of revision {revision}", { revision: selected.revision })}</p>
            {!selected.current && <button type="button" onClick={() => rollBack(selected)}>{selected.gray !== undefined ? t("Restore this gray version…") : selected.operation === "REMOVE" ? t("Restore this content…") : t("Roll back to this…")}</button>}
          </div>
          <VersionDiff to={selected} />
        </div>
      )}
    </div>
  );
}
