import type { MapEdge, MapVertex } from "../api";
import { count, figure } from "../format";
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
        Edges<small>{count(edges.length)}</small>
      </h2>
      <div class="panel scroll">
        <table class="stacks map-edges">
          <thead>
            <tr>
              <SortableHeading list={list} by="from">From</SortableHeading>
              <SortableHeading list={list} by="to">To</SortableHeading>
              <th scope="col">Traffic</th>
              <th scope="col">Matched by</th>
              <SortableHeading list={list} by="rate" number>Per second</SortableHeading>
              <SortableHeading list={list} by="errors" number>Errors/s</SortableHeading>
              <SortableHeading list={list} by="lag" number>Lag</SortableHeading>
            </tr>
          </thead>
          <tbody>
            {page.items.map((each) => (
              <tr key={edgeId(each)}>
                <VertexCell vertex={byId.get(each.from)!} />
                <VertexCell vertex={byId.get(each.to)!} />
                <td>{EDGE_NAMES[each.kind]}</td>
                <td>{each.matchedBy.join(", ").toLowerCase()}</td>
                <td class="number" data-label="per second">{each.rate === undefined ? "–" : figure(each.rate)}</td>
                <td class="number bad" data-label="errors/s">{each.errorRate ? figure(each.errorRate) : null}</td>
                <td class={each.lag ? "number warn" : "number"} data-label="lag">{each.lag === undefined ? null : count(each.lag)}</td>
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
