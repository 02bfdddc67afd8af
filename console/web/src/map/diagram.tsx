import { useState } from "preact/hooks";
import type { MapEdge } from "../api";
import { count, figure, rateOf } from "../format";
import { clauses, fromNode, language, t } from "../i18n";
import { plainText, Text } from "../text";
import { KIND_NAMES, edgeId, nameOf, type Box, type Graph } from "./graph";
import { BOX_WIDTH, layOut, type Line } from "./layout";

/** A wider diagram scrolls instead of shrinking further. */
const MIN_SCALE = 0.7;

const compact = new Intl.NumberFormat(language, { notation: "compact", maximumFractionDigits: 1 });

export const EDGE_NAMES: Record<MapEdge["kind"], string> = {
  REQUEST: t("requests"),
  WRITE: t("writes"),
  READ: t("reads"),
  TRANSACTION: t("transaction"),
  BINDING: t("binding"),
  DEAD_LETTER: t("dead letters"),
};

interface Props {
  graph: Graph;
  focus: string;
  onFocus: (id: string) => void;
}

export function Diagram({ graph, focus, onFocus }: Props) {
  const [hovered, setHovered] = useState("");
  const { boxes, lines, width, height } = layOut(graph.edges);
  return (
    <svg class="map" role="group" aria-label={t("Service map")} viewBox={`0 0 ${width} ${height}`} style={{ maxWidth: width + "px", minWidth: width * MIN_SCALE + "px" }}>
      <marker id="map-arrow" markerUnits="userSpaceOnUse" markerWidth="8" markerHeight="8" refX="7" refY="4" orient="auto-start-reverse">
        <path d="M0 0.5L8 4L0 7.5z" />
      </marker>
      {lines.map((line) => (
        <Arrow key={edgeId(line.edge)} line={line} dimmed={boxes.has(hovered) && line.edge.from !== hovered && line.edge.to !== hovered} />
      ))}
      {graph.boxes.map((box) => {
        const slot = boxes.get(box.id);
        return (
          slot !== undefined && (
            <foreignObject key={box.id} x={slot.x} y={slot.y - slot.boxHeight / 2} width={BOX_WIDTH} height={slot.boxHeight}>
              <button
                type="button"
                class={box.members.length > 1 ? "vertex several" : "vertex"}
                data-kind={box.kind}
                aria-label={`${KIND_NAMES[box.kind]} ${plainText(nameOf(box))}`}
                aria-pressed={box.id === focus}
                title={plainText(`${nameOf(box)} ${box.detail}`)}
                onClick={() => onFocus(box.id === focus ? "" : box.id)}
                onMouseEnter={() => setHovered(box.id)}
                onMouseLeave={() => setHovered("")}
              >
                <strong>
                  <Text value={nameOf(box)} />
                </strong>
                <small class={box.up === 0 ? "bad" : ""}>
                  <Text value={subtitle(box)} />
                </small>
              </button>
            </foreignObject>
          )
        );
      })}
    </svg>
  );
}

function subtitle({ kind, members, instances, up = 0, backlog = 0 }: Box): string {
  if (members.length > 1) {
    return nameOf(members[0]!) + ", …";
  }
  if (instances !== undefined) {
    return instances === 0 ? t("not registered") : t("service · {count} of {total} up", { count: count(up), total: count(instances) });
  }
  return backlog > 0 ? t("{kind} · {count} ready", { kind: KIND_NAMES[kind], count: compact.format(backlog) }) : KIND_NAMES[kind];
}

function perSecond(rate: number): string {
  return rateOf(rate < 1_000 ? figure(rate) : compact.format(rate));
}

function Arrow({ line: { edge, path, label, reversed }, dimmed }: { line: Line; dimmed: boolean }) {
  const { kind, rate, errorRate = 0, lag = 0, matchedBy } = edge;
  const state = errorRate > 0 ? "failing" : rate ? "active" : "idle";
  const criteria = new Intl.ListFormat(language).format(matchedBy.map((each) => fromNode(each.toLowerCase())));
  const marker = { [reversed ? "marker-start" : "marker-end"]: "url(#map-arrow)" };
  return (
    <g class={`arrow ${state}${dimmed ? " dimmed" : ""}`} data-kind={kind}>
      <title>{clauses(EDGE_NAMES[kind], matchedBy.length > 0 && t("matched by {criteria}", { criteria }))}</title>
      <path d={path} stroke-width={1.2 + Math.min(2, Math.log10(1 + (rate ?? 0)) / 2)} {...marker} />
      <text x={label.x} y={label.y - 5}>
        {rate === undefined ? EDGE_NAMES[kind] : perSecond(rate)}
        {matchedBy.includes("ADDRESS") && " *"}
      </text>
      {(errorRate > 0 || lag > 0) && (
        <text class="problem" x={label.x} y={label.y + 13}>
          {errorRate > 0 ? t("{errorRate} fail", { errorRate: perSecond(errorRate) }) : t("lag {count}", { count: compact.format(lag) })}
        </text>
      )}
    </g>
  );
}
