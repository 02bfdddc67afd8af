/** Reduces the service map to a graph that fits on a page. */
import type { MapEdge, MapVertex } from "../api";
import { pluralize } from "../format";
import { link, linkWithParams } from "../hash-router";
import { t } from "../i18n";

/** The number of like vertices from which they are drawn as one. */
const MIN_STACK = 4;

export const KIND_NAMES: Record<MapVertex["kind"], string> = {
  ROUTE: t("route"),
  SERVICE: t("service"),
  QUEUE: t("queue"),
  EXCHANGE: t("exchange"),
  TOPIC: t("topic"),
  CONSUMER_GROUP: t("consumer group"),
  CLIENT: t("unmatched client"),
  EXTERNAL: t("other target"),
};

const STACK_NAMES: Record<MapVertex["kind"], (n: number) => string> = {
  ROUTE: (n) => pluralize(n, "route"),
  SERVICE: (n) => pluralize(n, "service"),
  QUEUE: (n) => pluralize(n, "queue"),
  EXCHANGE: (n) => pluralize(n, "exchange"),
  TOPIC: (n) => pluralize(n, "topic"),
  CONSUMER_GROUP: (n) => pluralize(n, "consumer group"),
  CLIENT: (n) => pluralize(n, "unmatched client"),
  EXTERNAL: (n) => pluralize(n, "other target"),
};

/** One vertex, or a stack of several. */
export interface Box extends MapVertex {
  members: MapVertex[];
}

export interface Graph {
  boxes: Box[];
  edges: MapEdge[];
}

export function nameOf(vertex: MapVertex): string {
  return vertex.name || t("unnamed");
}

export function edgeId({ from, to, kind }: MapEdge): string {
  return `${from} ${to} ${kind}`;
}

/** Returns the vertex's own page in the console. */
export function pageLink({ kind, name, detail }: MapVertex): string | undefined {
  return {
    SERVICE: link("registry", name),
    ROUTE: link("routes", "route", name),
    QUEUE: link("queues", detail, name),
    EXCHANGE: link("exchanges", detail, name),
    TOPIC: link("topics", "topics", name),
    CONSUMER_GROUP: link("topics", "groups", name),
    CLIENT: linkWithParams({ find: name }, "connections"),
    EXTERNAL: undefined,
  }[kind];
}

function append<T>(lists: Map<string, T[]>, key: string, item: T) {
  const list = lists.get(key) ?? [];
  list.push(item);
  lists.set(key, list);
}

function sum(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined ? b : a + (b ?? 0);
}

/** Stacks the vertices of one kind that have exactly the same neighbours, so that no false path appears. */
export function stacked(vertices: MapVertex[], edges: MapEdge[]): Graph {
  const neighbours = new Map<string, string[]>();
  for (const { from, to, kind } of edges) {
    append(neighbours, from, `>${kind} ${to}`);
    append(neighbours, to, `<${kind} ${from}`);
  }
  const alike = new Map<string, MapVertex[]>();
  for (const vertex of vertices) {
    const around = neighbours.get(vertex.id);
    if (around !== undefined) {
      append(alike, vertex.kind === "SERVICE" ? vertex.id : vertex.kind + around.sort().join(), vertex);
    }
  }
  const boxes = [...alike.values()].flatMap((members): Box[] =>
    members.length < MIN_STACK ? members.map((each) => ({ ...each, members: [each] })) : [stackOf(members)],
  );
  const boxIds = new Map(boxes.flatMap((box) => box.members.map((each) => [each.id, box.id] as const)));
  const merged = new Map<string, MapEdge>();
  const lagging = new Set<string>();
  for (const each of edges) {
    const edge = { ...each, from: boxIds.get(each.from)!, to: boxIds.get(each.to)! };
    // The consumers of a queue share its backlog, so it counts once for a stack of them.
    if (edge.to.startsWith("client:") && lagging.has(each.from + edge.to)) {
      delete edge.lag;
    }
    lagging.add(each.from + edge.to);
    const known = merged.get(edgeId(edge));
    merged.set(edgeId(edge), known === undefined ? edge : merge(known, edge));
  }
  return { boxes, edges: [...merged.values()] };
}

function stackOf(members: MapVertex[]): Box {
  const { id, kind } = members[0]!;
  return { id, kind, name: STACK_NAMES[kind](members.length), detail: "", members };
}

function merge(a: MapEdge, b: MapEdge): MapEdge {
  return {
    ...a,
    matchedBy: [...new Set([...a.matchedBy, ...b.matchedBy])],
    rate: sum(a.rate, b.rate),
    errorRate: sum(a.errorRate, b.errorRate),
    lag: sum(a.lag, b.lag),
  } as MapEdge;
}

/** Keeps the paths that lead to and from a box, each as far as the next service or client. */
export function pathsThrough({ boxes, edges }: Graph, id: string): MapEdge[] {
  const ends = new Set(boxes.filter((box) => box.kind === "SERVICE" || box.kind === "CLIENT").map((box) => box.id));
  const kept = new Set<MapEdge>();
  for (const [near, far] of [["from", "to"], ["to", "from"]] as const) {
    const reached = new Set([id]);
    for (const current of reached) {
      for (const edge of edges.filter((each) => each[near] === current)) {
        kept.add(edge);
        if (!ends.has(edge[far])) {
          reached.add(edge[far]);
        }
      }
    }
  }
  return edges.filter((edge) => kept.has(edge));
}
