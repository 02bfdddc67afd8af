import { useEffect, useState } from "preact/hooks";
import { link } from "./hash-router";
import type { Binding } from "./api";
import { t } from "./i18n";
import { plainText, Text } from "./text";

const WIDTH = 190;
const GAP = 210;
const SLOT = 20;
const BETWEEN = 12;
const MARGIN = 8;
/** The line height of names and routing keys. */
const LINE = 15;
const FONT = "12px";
/** The maximum number of routing keys shown at an arrow. The tooltip shows more. */
const MAX_KEYS = 3;
/** The gap between a routing key and the tip of its arrow. */
const KEY_END = 12;
const KEY_WIDTH = GAP - 40;
/** Limits the depth of exchange-to-exchange bindings, which may form a cycle. */
const MAX_COLUMNS = 5;

interface Node {
  id: string;
  name: string;
  isQueue: boolean;
  /** The full name, wrapped. Truncated names could look alike. */
  lines: string[];
  column: number;
  x: number;
  y: number;
  height: number;
}

interface Edge {
  from: Node;
  to: Node;
  keys: string[];
  /** The lines of the label at the arrowhead. */
  lines: string[];
  /** Whether the edge leads to an alternate exchange. */
  alternate: boolean;
  y1: number;
  y2: number;
}

/** A binding or an alternate exchange link in the diagram. */
export type Link = Pick<Binding, "source" | "destination" | "toExchange" | "routingKey"> & { alternate?: boolean };

/** Merges the links between the same two nodes into one edge with all their routing keys. */
function edgesOf(links: Link[]): { nodes: Node[]; edges: Edge[] } {
  const nodes = new Map<string, Node>();
  const edges = new Map<string, Edge>();
  const node = (name: string, isQueue: boolean) => {
    const id = (isQueue ? "q" : "x") + name;
    const known = nodes.get(id) ?? { id, name, isQueue, lines: wrapped(name, WIDTH - 16), column: 0, x: 0, y: 0, height: 0 };
    nodes.set(id, known);
    return known;
  };
  for (const binding of links) {
    const from = node(binding.source, false);
    const to = node(binding.destination, !binding.toExchange);
    const id = JSON.stringify([from.id, to.id, binding.alternate ?? false]);
    const edge = edges.get(id) ?? { from, to, keys: [], lines: [], alternate: binding.alternate ?? false, y1: 0, y2: 0 };
    edge.keys.push(binding.routingKey);
    edges.set(id, edge);
  }
  for (const edge of edges.values()) {
    edge.lines = keysOf(edge);
  }
  return { nodes: [...nodes.values()], edges: [...edges.values()] };
}

const canvasContext = document.createElement("canvas").getContext("2d");

/** Wraps a name to `width` pixels, preferably after a dot, dash or similar separator. */
function wrapped(name: string, width: number): string[] {
  if (canvasContext === null) {
    return [plainText(name)];
  }
  canvasContext.font = `${FONT} ${getComputedStyle(document.documentElement).fontFamily}`;
  const lines: string[] = [];
  let line = "";
  // Strip the bidi isolation marks. Each line gets its own below.
  for (const character of plainText(name).slice(1, -1)) {
    if (line !== "" && canvasContext.measureText(line + character).width > width) {
      const end = Math.max(...[".", "-", "_", "/", ":", " "].map((sign) => line.lastIndexOf(sign))) + 1;
      const at = end > line.length / 2 ? end : line.length;
      lines.push(line.slice(0, at));
      line = line.slice(at);
    }
    line += character;
  }
  return [...lines, line].map((each) => `\u2068${each}\u2069`);
}

/** The height that an edge needs at its target. */
function edgeHeight(edge: Edge): number {
  return SLOT + Math.max(0, edge.lines.length - 1) * LINE;
}

/** Lays out columns from left to right: each exchange after its sources, and queues last. */
function arrange(nodes: Node[], edges: Edge[]): { width: number; height: number } {
  for (let round = 1; round < MAX_COLUMNS; round++) {
    for (const { from, to } of edges) {
      if (!to.isQueue && from !== to && to.column < from.column + 1 && from.column + 1 < MAX_COLUMNS) {
        to.column = from.column + 1;
      }
    }
  }
  const last = 1 + Math.max(0, ...nodes.filter((node) => !node.isQueue).map((node) => node.column));
  nodes.filter((node) => node.isQueue).forEach((node) => (node.column = last));
  let height = 0;
  for (let column = 0; column <= last; column++) {
    const here = nodes.filter((node) => node.column === column);
    const middle = (node: Node) => {
      const before = edges.filter((edge) => edge.to === node && edge.from.column < column);
      return before.length === 0 ? 0 : before.reduce((sum, edge) => sum + edge.from.y + edge.from.height / 2, 0) / before.length;
    };
    here.sort((a, b) => middle(a) - middle(b) || (a.name < b.name ? -1 : 1));
    let y = MARGIN;
    for (const node of here) {
      const out = edges.filter((edge) => edge.from === node).length * SLOT;
      const into = edges.filter((edge) => edge.to === node).reduce((sum, edge) => sum + edgeHeight(edge), 0);
      node.x = MARGIN + column * (WIDTH + GAP);
      node.y = y;
      node.height = Math.max(SLOT, out, into, node.lines.length * LINE) + 8;
      y += node.height + BETWEEN;
    }
    height = Math.max(height, y - BETWEEN + MARGIN);
  }
  for (const node of nodes) {
    const out = edges.filter((edge) => edge.from === node).sort((a, b) => a.to.column - b.to.column || a.to.y - b.to.y);
    out.forEach((edge, at) => (edge.y1 = slot(node, at, out.length)));
    const into = edges.filter((edge) => edge.to === node).sort((a, b) => a.from.y - b.from.y);
    let y = node.y + node.height / 2 - into.reduce((sum, edge) => sum + edgeHeight(edge), 0) / 2;
    for (const edge of into) {
      y += edgeHeight(edge);
      edge.y2 = y - SLOT / 2;
    }
  }
  return { width: 2 * MARGIN + last * (WIDTH + GAP) + WIDTH, height };
}

function slot(node: Node, at: number, of: number): number {
  return node.y + node.height / 2 + (at - (of - 1) / 2) * SLOT;
}

function keysOf(edge: Edge): string[] {
  if (edge.alternate) {
    return [t("unroutable messages")];
  }
  const keys = [...new Set(edge.keys)].filter((key) => key !== "");
  const shown = keys.slice(0, MAX_KEYS).flatMap((key) => wrapped(key, KEY_WIDTH));
  return keys.length > MAX_KEYS ? [...shown, t("and {value} more", { value: keys.length - MAX_KEYS })] : shown;
}

interface Props {
  vhost: string;
  links: Link[];
  /** The exchange to highlight. */
  focus?: string;
}

const narrow = matchMedia("(max-width: 700px)");

/** Shows exchanges and their bindings as a diagram, or as a nested list on narrow screens. */
export function Topology(props: Props) {
  const [isNarrow, setNarrow] = useState(narrow.matches);
  useEffect(() => {
    const onChange = () => setNarrow(narrow.matches);
    narrow.addEventListener("change", onChange);
    return () => narrow.removeEventListener("change", onChange);
  }, []);
  return isNarrow ? <Outline {...props} /> : <Diagram {...props} />;
}

function Outline({ vhost, links, focus }: Props) {
  if (focus !== undefined) {
    // The tables below show the same information.
    return null;
  }
  const sources = [...new Set(links.map((binding) => binding.source))].sort();
  return (
    <ul class="panel outline" aria-label={t("Exchanges and their bindings")}>
      {sources.map((source) => (
        <li key={source}>
          <a href={link("exchanges", vhost, source)}>
            <Text value={source} />
          </a>
          <ul>
            {edgesOf(links.filter((binding) => binding.source === source)).edges.map((edge) => (
              <li key={edge.to.id + edge.alternate}>
                <a class={edge.to.isQueue ? "queue" : "exchange"} href={link(edge.to.isQueue ? "queues" : "exchanges", vhost, edge.to.name)}>
                  <Text value={edge.to.name} />
                </a>
                {edge.alternate ? (
                  <small>{t("unroutable messages")}</small>
                ) : (
                  edge.keys
                    .filter((key) => key !== "")
                    .map((key) => (
                      <small key={key}>
                        <Text value={key} />
                      </small>
                    ))
                )}
              </li>
            ))}
          </ul>
        </li>
      ))}
    </ul>
  );
}

function Diagram({ vhost, links, focus }: Props) {
  const { nodes, edges } = edgesOf(links);
  const { width, height } = arrange(nodes, edges);
  return (
    <div class="panel scroll picture" tabIndex={0}>
      <svg width={width} height={height} viewBox={`0 0 ${width} ${height}`} role="img" aria-label={t("Exchanges and their bindings")}>
        {edges.map((edge) => (
          <Line key={edge.from.id + " " + edge.to.id + edge.alternate} edge={edge} />
        ))}
        {edges.map((edge) => (
          <Keys key={edge.from.id + " " + edge.to.id + edge.alternate} edge={edge} />
        ))}
        {nodes.map((node) => (
          <a key={node.id} href={link(node.isQueue ? "queues" : "exchanges", vhost, node.name)}>
            <g class={(node.isQueue ? "node queue" : "node exchange") + (!node.isQueue && node.name === focus ? " focus" : "")}>
              <title>{node.isQueue ? t("Queue {name}", { name: plainText(node.name) }) : t("Exchange {name}", { name: plainText(node.name) })}</title>
              <rect x={node.x} y={node.y} width={WIDTH} height={node.height} rx={node.isQueue ? 3 : node.height < 40 ? 14 : 10} />
              <svg x={node.x + 4} y={node.y} width={WIDTH - 8} height={node.height}>
                <Lines lines={node.lines} x={WIDTH / 2 - 4} y={node.height / 2 - ((node.lines.length - 1) * LINE) / 2 + 4} anchor="middle" />
              </svg>
            </g>
          </a>
        ))}
      </svg>
    </div>
  );
}

function Line({ edge }: { edge: Edge }) {
  const x1 = edge.from.x + WIDTH;
  const x2 = edge.to.x;
  const bend = Math.max(60, Math.abs(x2 - x1) / 2);
  return (
    <g class={edge.alternate ? "edge alternate" : "edge"}>
      <path d={`M ${x1} ${edge.y1} C ${x1 + bend} ${edge.y1} ${x2 - bend} ${edge.y2} ${x2 - 6} ${edge.y2}`} />
      <path class="head-of" d={`M ${x2 - 7} ${edge.y2 - 4} L ${x2} ${edge.y2} L ${x2 - 7} ${edge.y2 + 4} Z`} />
    </g>
  );
}

/** Draws an edge's routing keys on top of all lines. */
function Keys({ edge }: { edge: Edge }) {
  if (edge.lines.length === 0) {
    return null;
  }
  const height = edgeHeight(edge);
  return (
    <svg class="keys" x={edge.to.x - KEY_END - KEY_WIDTH} y={edge.y2 - height + 2} width={KEY_WIDTH} height={height}>
      <title>{edge.keys.slice(0, 20).map((key) => plainText(key)).join("\n")}</title>
      <Lines lines={edge.lines} x={KEY_WIDTH} y={SLOT - 6} anchor="end" />
    </svg>
  );
}

function Lines({ lines, x, y, anchor }: { lines: string[]; x: number; y: number; anchor: "middle" | "end" }) {
  return (
    <text text-anchor={anchor}>
      {lines.map((line, at) => (
        <tspan key={at} x={x} y={y + at * LINE}>
          {line}
        </tspan>
      ))}
    </text>
  );
}
