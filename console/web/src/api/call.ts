/** Sends requests to the admin API. Its OpenAPI description documents each field. */

export interface Page<T> {
  items: T[];
  total: number;
  found: number;
  page: number;
  pages: number;
}

/** The page, filter and sort order of a list request. */
export interface Part {
  page: number;
  pageSize: number;
  name: string;
  sort: string;
  reverse: boolean;
}

export type Fields = Record<string, unknown>;

/** The result of a write. `changed` is false if the requested state already existed. */
export type Done = { changed?: boolean };

/** A response with a status other than 2xx. */
export class Refusal extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

const DEADLINE_MS = 5_000;
/** Writes wait for the disk, and a move waits for it for each of its messages. */
const CHANGE_DEADLINE_MS = 30_000;

/** @param body sent as JSON, or unchanged if it is a file */
export async function call<T>(method: string, path: string, body?: unknown, more?: Record<string, string>): Promise<T> {
  const answer = await fetch("api/v1/" + path, {
    method,
    headers: {
      Accept: "application/json",
      // Prevents the browser from showing its own password prompt.
      "X-Mainstay-Console": "1",
      ...(body === undefined ? {} : { "Content-Type": "application/json" }),
      ...more,
    },
    body: body === undefined ? null : body instanceof Blob ? body : JSON.stringify(body),
    cache: "no-store",
    signal: AbortSignal.timeout(method === "GET" ? DEADLINE_MS : CHANGE_DEADLINE_MS),
  });
  const text = await answer.text();
  const value = text.startsWith("{") ? JSON.parse(text) : {};
  if (!answer.ok) {
    const allowed = value.allowed ? ` Allowed: ${value.allowed}.` : "";
    throw new Refusal(answer.status, value.message ? asSentence(value.message) + allowed : `The node returned HTTP ${answer.status}.`);
  }
  return value as T;
}

/** Capitalizes and punctuates a server message, which may be written to follow a colon in a log. */
function asSentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}

export const ONLY_NEW = { "If-None-Match": "*" };

export const name = encodeURIComponent;

export function part({ page, pageSize, name: wanted, sort, reverse }: Part): string {
  return `page=${page}&pageSize=${pageSize}&name=${name(wanted)}&sort=${sort}&reverse=${reverse}`;
}

/** Fetches a complete list. */
export async function items<T>(path: string): Promise<T[]> {
  return (await call<{ items: T[] }>("GET", path)).items;
}
