import type { MapEdge, MapVertex } from "../api";
import { count, figure } from "../format";
import { clauses, fromNode, t } from "../i18n";
import { Pager, SortableHeading, pageOf, useListControls } from "../paging";
import { Text } from "../text";
import { EDGE_NAMES } from "./diagram";
import { KIND_NAMES, edgeId, nameOf, pageLink } from "./graph";

/** Lists edges one by one, including those of stacks. */
export function EdgeTable({ vertices, edges }: { vertices: MapVertex[]; edges: MapEdge[] }) {
  const list = useListControls("from", "e-");
  const byId = new Map(vertices.map((each) => [each.id, each]));
  const page = pageOf(edges, list.part, () => [], {
    from: edgeId,
    to: (each) => each.to + edgeId(each),
    rate: (each) => each.rate ?? -1,
    errors: (each) => each.errorRate ?? -1,
    lag: (each) => each.lag ?? -1,
  });
  return (
    <>
      <h2>
        {t("Edges")}<small>{count(edges.length)}</small>
      </h2>
      <div class="panel scroll">
        <table class="stacks map-edges">
          <thead>
            <tr>
              <SortableHeading list={list} by="from">{t("From")}</SortableHeading>
              <SortableHeading list={list} by="to">{t("To")}</SortableHeading>
              <th scope="col">{t("Traffic")}</th>
              <th scope="col">{t("Matched by")}</th>
              <SortableHeading list={list} by="rate" number>{t("Per second")}</SortableHeading>
              <SortableHeading list={list} by="errors" number>{t("Errors/s")}</SortableHeading>
              <SortableHeading list={list} by="lag" number>{t("Lag")}</SortableHeading>
            </tr>
          </thead>
          <tbody>
            {page.items.map((each) => (
              <tr key={edgeId(each)}>
                <VertexCell vertex={byId.get(each.from)!} />
                <VertexCell vertex={byId.get(each.to)!} />
                <td>{EDGE_NAMES[each.kind]}</td>
                <td>{clauses(...each.matchedBy.map((by) => fromNode(by.toLowerCase())))}</td>
                <td class="number" data-label={t("per second")}>{each.rate === undefined ? "–" : figure(each.rate)}</td>
                <td class="number bad" data-label={t("errors/s")}>{each.errorRate ? figure(each.errorRate) : null}</td>
                <td class={each.lag ? "number warn" : "number"} data-label={t("lag")}>{each.lag === undefined ? null : count(each.lag)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager page={page} goToPage={list.goToPage} />
    </>
  );
}

function VertexCell({ vertex }: { vertex: MapVertex }) {
  const href = pageLink(vertex);
  const name = <Text value={nameOf(vertex)} />;
  return (
    <td class="name">
      {href === undefined ? name : <a href={href}>{name}</a>}{" "}
      <small>
        {KIND_NAMES[vertex.kind]} {vertex.detail !== "" && vertex.detail !== "/" && <Text value={vertex.detail} />}
      </small>
    </td>
  );
}
