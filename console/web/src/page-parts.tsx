import type { ComponentChildren } from "preact";
import { t } from "./i18n";
import { Text } from "./text";

/** The heading of one resource, below a link to its list and beside its actions. */
export function ResourceHeading({ name, up, upLabel, children }: { name: string; up: string; upLabel: string; children?: ComponentChildren }) {
  return (
    <>
      <a class="up" href={up}>{upLabel}</a>
      <div class="title">
        <h1><Text value={name} /></h1>
        <div class="buttons">{children}</div>
      </div>
    </>
  );
}

export function Tabs({ titles, current, href }: { titles: Record<string, string>; current: string; href: (tab: string) => string }) {
  return (
    <nav class="tabs" aria-label={t("Sections")}>
      {Object.entries(titles).map(([tab, title]) => (
        <a key={tab} href={href(tab)} aria-current={tab === current ? "page" : undefined}>{title}</a>
      ))}
    </nav>
  );
}

/** Labelled values, as large tiles or as plain details. Omits those that are `false`. */
export function Facts({ values, tiles = false }: { values: Record<string, ComponentChildren>; tiles?: boolean }) {
  return (
    <dl class={tiles ? "panel tiles facts" : "panel details connection facts"}>
      {Object.entries(values).filter(([, value]) => value !== false).map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function Tile(props: { name: string; value: ComponentChildren; href?: string; note?: string; warn?: boolean }) {
  return (
    <div class={props.warn ? "warn" : ""}>
      <dt>{props.href === undefined ? props.name : <a href={props.href}>{props.name}</a>}</dt>
      <dd>
        {props.value}
        {props.note && <small>{props.note}</small>}
      </dd>
    </div>
  );
}
