import { language, t, translationOf } from "./i18n";

const whole = new Intl.NumberFormat(language, { maximumFractionDigits: 0 });

export function count(n: number): string {
  return whole.format(n);
}

/** Formats a count with its noun. Its key in a catalog is `{count} ` and the singular. */
export function pluralize(n: number, one: string, many = one + "s"): string {
  return translationOf("console", `{count} ${one}`)?.replace("{count}", count(n)) ?? `${count(n)} ${n === 1 ? one : many}`;
}

/** Formats an amount per second. */
export function rateOf(amount: string): string {
  return t("{amount}/s", { amount });
}

/** Formats a changing value with about three significant digits. */
export function figure(n: number): string {
  if (n >= 100 || n === 0) {
    return count(n);
  }
  return n >= 10 ? n.toFixed(1) : n.toFixed(2);
}

const trimmed = new Intl.NumberFormat(language, { maximumFractionDigits: 2 });

/** Formats an axis tick. */
export function mark(n: number): string {
  return trimmed.format(n);
}

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];

export function bytes(n: number, formatter = figure): string {
  let unit = 0;
  while (n >= 1024 && unit < UNITS.length - 1) {
    n /= 1024;
    unit++;
  }
  return `${unit === 0 ? count(n) : formatter(n)} ${UNITS[unit]}`;
}

/**
 * Formats a duration, with tenths below a minute: `0.4 s`, `2 min 5 s`, `3 h 20 min`, `2 d 4 h`.
 */
export function duration(ms: number): string {
  const [large, small] = unitsOf(ms);
  return ms < 60_000 ? inSeconds((Math.max(0, ms) / 1000).toFixed(1)) : `${large} ${small}`;
}

export const inSeconds = (n: number | string) => t("{n} s", { n });
const inMinutes = (n: number) => t("{n} min", { n });
const inHours = (n: number) => t("{n} h", { n });

/** Returns the two largest units of a minute or more, and whether the smaller is zero. */
function unitsOf(ms: number): [large: string, small: string, isWhole: boolean] {
  const [seconds, minutes, hours] = [Math.floor(ms / 1000), Math.floor(ms / 60_000), Math.floor(ms / 3_600_000)];
  if (hours === 0) {
    return [inMinutes(minutes), inSeconds(seconds % 60), seconds % 60 === 0];
  }
  if (hours < 24) {
    return [inHours(hours), inMinutes(minutes % 60), minutes % 60 === 0];
  }
  return [t("{n} d", { n: Math.floor(hours / 24) }), inHours(hours % 24), hours % 24 === 0];
}

/** Formats a configured duration without trailing zeros: `10 min`. */
export function span(ms: number): string {
  const [large, , isWhole] = unitsOf(ms);
  return ms < 60_000 ? inSeconds(Math.round(Math.max(0, ms) / 100) / 10) : isWhole ? large : duration(ms);
}

/** Formats a duration in whole seconds, so that it does not flicker. */
export function ago(ms: number): string {
  return ms < 60_000 ? inSeconds(Math.max(0, Math.round(ms / 1000))) : duration(ms);
}

// The Swedish locale formats dates and times like ISO 8601, which is also the Chinese standard.
// The time zone is the browser's.
const clock = new Intl.DateTimeFormat("sv-SE", { timeStyle: "medium" });
const dateAndClock = new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium" });

export function timeOfDay(ms: number): string {
  return clock.format(ms);
}

export function dateTime(ms: number): string {
  return dateAndClock.format(ms);
}

/** Formats a time with its milliseconds. A client's timestamp may be no valid time at all. */
export function dateTimeMs(ms: number): string {
  return ms < 0 || Number.isNaN(new Date(ms).getTime()) ? String(ms) : `${dateTime(ms)}.${String(ms % 1000).padStart(3, "0")}`;
}

/** Formats a duration that may be below a second. */
export function elapsed(ms: number): string {
  return ms < 1000 ? t("{count} ms", { count: count(Math.max(0, ms)) }) : span(ms);
}

/**
 * Converts a time as the console shows it, or Unix milliseconds, to ISO 8601 in UTC. Returns anything else unchanged.
 * No offset has as many digits as a time since 2001.
 */
export function asInstant(text: string): string {
  const [, day, rest = "00:00"] = /^(\d{4}-\d\d-\d\d)(?:[ T]([\d:.]+(?:Z|[+-][\d:]+)?))?$/.exec(text) ?? [];
  // A browser rolls 30 February over to March.
  const isDay = day !== undefined && new Date(day).toJSON()?.startsWith(day);
  const time = /^\d{13}$/.test(text) ? Number(text) : isDay ? Date.parse(`${day}T${rest}`) : NaN;
  return Number.isNaN(time) ? text : new Date(time).toISOString();
}
