import { Text } from "./text";

/** Longer inputs are shown as wholly replaced, because the comparison is quadratic. */
const MAX_CELLS = 1_000_000;
const CLASSES = { " ": "", "-": "removed", "+": "added" };

type Line = [sign: keyof typeof CLASSES, text: string];

/** Aligns the lines by their longest common subsequence. */
function align(before: string[], after: string[]): Line[] {
  if (before.length * after.length > MAX_CELLS) {
    return [...before.map((text): Line => ["-", text]), ...after.map((text): Line => ["+", text])];
  }
  const lengths = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
  const common = (i: number, j: number) => lengths[i]?.[j] ?? -1;
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      lengths[i]![j] = before[i] === after[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
    }
  }
  const lines: Line[] = [];
  for (let i = 0, j = 0; i < before.length || j < after.length; ) {
    if (before[i] === after[j]) {
      lines.push([" ", before[i++]!]);
      j++;
    } else {
      lines.push(common(i + 1, j) >= common(i, j + 1) ? ["-", before[i++]!] : ["+", after[j++]!]);
    }
  }
  return lines;
}

/** Shows a unified diff. */
export function LineDiff({ name, before, after }: { name: string; before: string[]; after: string[] }) {
  return (
    <figure class="panel diff">
      <figcaption><Text value={name} /></figcaption>
      {align(before, after).map(([sign, text], at) => (
        <code key={at} class={CLASSES[sign]}>{sign} <Text value={text} /></code>
      ))}
    </figure>
  );
}
