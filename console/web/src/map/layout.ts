/**
 * A layered graph layout (Sugiyama), from left to right. Boxes are in the even columns. An edge has a
 * slot in each column that it crosses, so that it passes no box and its label covers nothing.
 */
import type { MapEdge } from "../api";
import { edgeId } from "./graph";

export const BOX_WIDTH = 148;
const MIN_BOX_HEIGHT = 44;
/** The height that a box needs for each line on one side. */
const PORT_HEIGHT = 14;
const LABEL_WIDTH = 48;
const GAP = 26;
const MARGIN = 16;
const LABEL_HEIGHT = 32;
const LINE_HEIGHT = 12;
const BOX_SPACING = 20;
const SWEEPS = 12;

/** The left edge and the vertical centre of a box, a label or a piece of a line. */
export interface Slot {
  column: number;
  x: number;
  y: number;
  width: number;
  height: number;
  /** The part of `height` that a box fills; 0 for other slots. */
  boxHeight: number;
  neighbours: Slot[];
}

export interface Line {
  edge: MapEdge;
  path: string;
  label: { x: number; y: number };
  /** Whether the path starts at the edge's target. */
  reversed: boolean;
}

/** Depends only on which edges exist, so that nothing moves when rates change. */
export function layOut(unordered: MapEdge[]) {
  const edges = [...unordered].sort((a, b) => (edgeId(a) < edgeId(b) ? -1 : 1));
  const links = edges.filter((edge) => edge.from !== edge.to);
  const loops = edges.filter((edge) => edge.from === edge.to);
  const columns: Slot[][] = [];
  const slot = (column: number, height: number): Slot => {
    const x = MARGIN + Math.ceil(column / 2) * BOX_WIDTH + Math.floor(column / 2) * LABEL_WIDTH + column * GAP;
    const created = { column, x, y: 0, width: column % 2 === 0 ? BOX_WIDTH : LABEL_WIDTH, height, boxHeight: 0, neighbours: [] };
    (columns[column] ??= []).push(created);
    return created;
  };
  const boxes = new Map<string, Slot>();
  for (const [id, rank] of ranks([...new Set(edges.flatMap((edge) => [edge.from, edge.to]))], links)) {
    boxes.set(id, slot(2 * rank, BOX_SPACING + (loops.some((edge) => edge.from === id) ? LABEL_HEIGHT : 0)));
  }
  const chains = links.map((edge) => {
    const [left, right] = [boxes.get(edge.from)!, boxes.get(edge.to)!].sort((a, b) => a.column - b.column) as [Slot, Slot];
    const chain = [left];
    for (let column = left.column + 1; column <= right.column; column++) {
      const next = column === right.column ? right : slot(column, chain.length === 1 ? LABEL_HEIGHT : LINE_HEIGHT);
      next.neighbours.push(chain.at(-1)!);
      chain.at(-1)!.neighbours.push(next);
      chain.push(next);
    }
    return { edge, chain, reversed: left !== boxes.get(edge.from) };
  });
  for (const box of boxes.values()) {
    const onLeft = box.neighbours.filter((other) => other.column < box.column).length;
    box.boxHeight = Math.max(MIN_BOX_HEIGHT, PORT_HEIGHT * (1 + Math.max(onLeft, box.neighbours.length - onLeft)));
    box.height += box.boxHeight;
  }
  position(columns);
  const lines = chains.map(({ edge, chain, reversed }): Line => ({ edge, reversed, path: pathOf(chain), label: { x: chain[1]!.x + LABEL_WIDTH / 2, y: chain[1]!.y } }));
  const all = columns.flat();
  return {
    boxes,
    lines: [...lines, ...loops.map((edge) => loopOf(edge, boxes.get(edge.from)!))],
    width: Math.max(0, ...all.map((each) => each.x + each.width)) + MARGIN,
    height: Math.max(0, ...all.map((each) => each.y + each.height / 2)) + MARGIN,
  };
}

/**
 * Ranks vertices by their distance from the routes, and then from other sources. This is narrower than
 * ranking by the longest path, at the price of edges that point left. Neighbours never share a rank.
 */
function ranks(ids: string[], edges: MapEdge[]): Map<string, number> {
  const rank = new Map<string, number>();
  const targets = (id: string) => edges.filter((edge) => edge.from === id).map((edge) => edge.to);
  const sources = (id: string) => edges.filter((edge) => edge.to === id).map((edge) => edge.from);
  const ranksOf = (others: string[]) => others.flatMap((other) => rank.get(other) ?? []);
  const visit = (roots: string[]) => {
    const queue = new Set(roots.filter((id) => !rank.has(id)));
    for (const id of queue) {
      const before = ranksOf(sources(id));
      const after = ranksOf(targets(id));
      let wanted = before.length > 0 ? Math.min(...before) + 1 : after.length > 0 ? Math.max(0, Math.min(...after) - 1) : 0;
      while (before.includes(wanted) || after.includes(wanted)) {
        wanted++;
      }
      rank.set(id, wanted);
      targets(id).filter((next) => !rank.has(next)).forEach((next) => queue.add(next));
    }
  };
  visit(ids.filter((id) => id.startsWith("route:")));
  visit(ids.filter((id) => sources(id).length === 0));
  [...ids.filter((id) => id.startsWith("service:")), ...ids].forEach((id) => visit([id]));
  return rank;
}

/** Moves each slot towards its neighbours: first those on one side, which untangles lines, then all. */
function position(columns: Slot[][]) {
  columns.forEach(separate);
  for (let sweep = 0; sweep < 2 * SWEEPS; sweep++) {
    const side = sweep % 2 === 0 ? -1 : 1;
    for (const column of side < 0 ? columns : [...columns].reverse()) {
      for (const slot of column) {
        const onSide = slot.neighbours.filter((other) => other.column === slot.column + side);
        const guides = sweep < SWEEPS && onSide.length > 0 ? onSide : slot.neighbours;
        slot.y = guides.reduce((total, other) => total + other.y / guides.length, 0);
      }
      separate(column.sort((a, b) => a.y - b.y));
    }
  }
  const top = Math.min(...columns.flat().map((slot) => slot.y - slot.height / 2));
  columns.flat().forEach((slot) => (slot.y += MARGIN - top));
}

/** Removes overlaps with the least movement, by pooling adjacent violators. */
function separate(column: Slot[]) {
  const runs: { top: number; height: number; slots: Slot[] }[] = [];
  for (const slot of column) {
    let run = { top: slot.y - slot.height / 2, height: slot.height, slots: [slot] };
    for (let above = runs.at(-1); above !== undefined && above.top + above.height > run.top; above = runs.at(-1)) {
      const slots = above.slots.concat(run.slots);
      const top = (above.top * above.slots.length + (run.top - above.height) * run.slots.length) / slots.length;
      run = { top, height: above.height + run.height, slots };
      runs.pop();
    }
    runs.push(run);
  }
  for (const run of runs) {
    let top = run.top;
    for (const slot of run.slots) {
      slot.y = top + slot.height / 2;
      top += slot.height;
    }
  }
}

/** Spreads the lines on one side of a box over its height. */
function port(slot: Slot, toward: Slot): number {
  const onSide = slot.neighbours.filter((other) => other.column === toward.column).sort((a, b) => a.y - b.y);
  return slot.y + ((onSide.indexOf(toward) + 1) / (onSide.length + 1) - 0.5) * slot.boxHeight;
}

function pathOf(chain: Slot[]): string {
  return chain
    .slice(1)
    .map((right, at) => {
      const left = chain[at]!;
      const [x1, y1, y2] = [left.x + left.width, port(left, right), port(right, left)];
      return `${at === 0 ? "M" : "L"}${x1} ${y1} C${x1 + GAP * 0.7} ${y1} ${right.x - GAP * 0.7} ${y2} ${right.x} ${y2}`;
    })
    .join(" ");
}

function loopOf(edge: MapEdge, box: Slot): Line {
  const [x, y] = [box.x + BOX_WIDTH / 2, box.y - box.boxHeight / 2];
  return { edge, reversed: false, path: `M${x - 16} ${y} c0 -24 32 -24 32 0`, label: { x: x + 44, y: y - 4 } };
}
