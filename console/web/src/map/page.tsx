import { api, type MapEdge, type MapVertex } from "../api";
import { count, pluralize } from "../format";
import { link, linkWithParams, setViewParams, useHashLocation } from "../hash-router";
import { clauses, t, tx } from "../i18n";
import { live } from "../live";
import { usePolled } from "../polling";
import { TrafficWarnings } from "../protocols";
import { Search } from "../search";
import { Text } from "../text";
import { Diagram } from "./diagram";
import { EdgeTable } from "./edge-table";
import { nameOf, pageLink, pathsThrough, stacked } from "./graph";

const POLL_INTERVAL_MS = 3_000;
const MAX_DRAWN_EDGES = 120;
const MAX_UNCONNECTED = 60;

/** Shows the services of a namespace, and the traffic between them that passes through the cluster. */
export function ServiceMap() {
  const search = useHashLocation().params.get("find") ?? "";
  const { value: map, problem } = usePolled("map " + search, () => api.serviceMap(live.namespace, search), 0, POLL_INTERVAL_MS);
  return (
    <>
      <div class="title">
        <h1>{t("Service map")}</h1>
        {map !== null && (
          <p>
            {clauses(pluralize(map.vertices.filter((each) => each.kind === "SERVICE").length, "service"), pluralize(map.edges.length, "edge"))}
          </p>
        )}
        <Search label={t("Find a service, queue or topic")} value={search} onInput={(find) => setViewParams({ find, focus: "", "e-page": "" }, false)} />
      </div>
      {problem !== "" ? (
        <p class="panel notice">{problem}</p>
      ) : (
        map !== null && (
          <>
            <TrafficWarnings warnings={map.warnings} />
            {map.omitted > 0 && <p class="banner warn">{t("{count} quieter edges and services are omitted. Search to see them.", { count: count(map.omitted) })}</p>}
            {map.edges.length > 0 ? (
              <Traffic vertices={map.vertices} edges={map.edges} />
            ) : (
              <p class="panel notice">
                {search === "" ? t("No traffic yet. Routes, queues, topics and transactions appear here as soon as clients use them.") : t("No edge matches the search.")}
              </p>
            )}
            <UnconnectedServices vertices={map.vertices} edges={map.edges} />
          </>
        )
      )}
    </>
  );
}

/** Shows the direct neighbours of one service, if it has any. */
export function ServiceTraffic({ service }: { service: string }) {
  const { value: map } = usePolled("map " + service, () => api.serviceMap(live.namespace, service), 0, POLL_INTERVAL_MS);
  const id = map?.vertices.find((each) => each.kind === "SERVICE" && each.name === service)?.id ?? "";
  const { boxes, edges } = stacked(map?.vertices ?? [], map?.edges.filter((edge) => edge.from === id || edge.to === id) ?? []);
  if (map === null || edges.length === 0) {
    return null;
  }
  const onMap = (focus: string) => linkWithParams({ focus: focus || id }, "map");
  return (
    <section>
      <h2>
        {t("Traffic")}
        <small>
          <a href={onMap(id)}>{t("all its paths on the map")}</a>
        </small>
      </h2>
      <TrafficWarnings warnings={map.warnings} />
      <div class="panel scroll">
        <Diagram graph={{ boxes, edges: edges.slice(0, MAX_DRAWN_EDGES) }} focus={id} onFocus={(focus) => (location.hash = onMap(focus))} />
      </div>
    </section>
  );
}

interface Props {
  vertices: MapVertex[];
  edges: MapEdge[];
}

function setFocus(focus: string) {
  setViewParams({ focus, "e-page": "" }, true);
}

function Traffic({ vertices, edges }: Props) {
  const requested = useHashLocation().params.get("focus");
  const graph = stacked(vertices, edges);
  const focus = graph.boxes.find((box) => box.members.some((each) => each.id === requested));
  const drawn = focus === undefined ? graph.edges : pathsThrough(graph, focus.id);
  const members = new Set(focus?.members.map((each) => each.id));
  const details = focus?.members.length === 1 ? pageLink(focus) : undefined;
  return (
    <>
      <section class="panel">
        <div class="map-bar">
          {focus === undefined ? (
            <span class="faint">{t("Select a box to see only its paths.")}</span>
          ) : (
            <span>
              {tx("Paths through {name}", { name: <strong><Text value={nameOf(focus)} /></strong> })}{" "}
              {details !== undefined && <a href={details}>{t("Details")}</a>}{" "}
              <button type="button" onClick={() => setFocus("")}>
                {t("Show all")}
              </button>
            </span>
          )}
          {drawn.length > MAX_DRAWN_EDGES && (
            <span class="tag warn">
              {t("{max} of {count} edges drawn, by errors, lag and rate", { max: MAX_DRAWN_EDGES, count: count(drawn.length) })}
            </span>
          )}
          <small class="key">{t("requests and messages")}</small>
          <small class="key" data-kind="TRANSACTION">{t("transaction branches")}</small>
          {drawn.some((edge) => edge.matchedBy.includes("ADDRESS")) && <small>{t("* matched by address")}</small>}
        </div>
        <div class="scroll">
          <Diagram graph={{ boxes: graph.boxes, edges: drawn.slice(0, MAX_DRAWN_EDGES) }} focus={focus?.id ?? ""} onFocus={setFocus} />
        </div>
      </section>
      <EdgeTable vertices={vertices} edges={focus === undefined ? edges : edges.filter((edge) => members.has(edge.from) || members.has(edge.to))} />
    </>
  );
}

function UnconnectedServices({ vertices, edges }: Props) {
  const connected = new Set(edges.flatMap((edge) => [edge.from, edge.to]));
  const services = vertices.filter((each) => !connected.has(each.id));
  if (services.length === 0) {
    return null;
  }
  return (
    <>
      <h2>
        {t("Services without edges")}<small>{count(services.length)}</small>
      </h2>
      <p class="panel map-services">
        {services.slice(0, MAX_UNCONNECTED).map((each) => (
          <a key={each.id} href={pageLink(each)}>
            <Text value={each.name} />
          </a>
        ))}
        {services.length > MAX_UNCONNECTED && <a href={link("registry")}>{t("and {count} more", { count: count(services.length - MAX_UNCONNECTED) })}</a>}
      </p>
    </>
  );
}
