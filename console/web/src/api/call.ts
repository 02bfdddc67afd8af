/** Sends requests to the admin API. Its OpenAPI description documents each field. */

import { ApiError, conflict, errorOf, unchanged, unknownOutcome } from "./errors";
import { type Fields, parseResponse } from "./exact-json";
import type * as schema from "./schema";

/** A page of a list. The numbers are present, because a `ListQuery` always selects a page. */
export type Page<T> = Required<schema.Page> & { items: T[] };

/** The page, filter and sort order of a list request. */
export interface ListQuery {
  page: number;
  pageSize: number;
  name: string;
  sort: string;
  reverse: boolean;
}

export { ApiError, type Fields };

/** The result of a write. `call` fails if `changed` is false. */
export type WriteResult = Partial<schema.ChangedTopology>;

/** The node waits for seconds for a partition without a leader. */
const READ_TIMEOUT_MS = 10_000;
/** Writes wait for the disk, and a move waits for it for each of its messages. */
const WRITE_TIMEOUT_MS = 30_000;

/** The paths of the resources that are in the selected namespace. Registry calls name it themselves. */
const NAMESPACED = /^(messaging\/(topics|groups|acls)|documents|document-archive|jobs|coordination|redis|kv|rocketmq|transactions|gateway\/routes)\b/;

/** The paths whose POST changes nothing that a user would look for. */
const QUERIES = /^session|\/(scan|preview|explain)(\?|$)/;

let selectedNamespace = "";

/** @param namespace the namespace of later requests; empty for the user's home */
export function selectNamespace(namespace: string) {
  selectedNamespace = namespace;
}

function withNamespace(path: string): string {
  return selectedNamespace !== "" && NAMESPACED.test(path)
    ? `${path}${path.includes("?") ? "&" : "?"}namespace=${name(selectedNamespace)}`
    : path;
}

/** A browser removes the path segments `.` and `..`, so the node accepts them after `=`. */
function withEscapedDots(path: string): string {
  return path.replace(/^[^?]*/, (segments) => segments.replace(/\/(\.\.?)(?=\/|$)/g, "/=$1"));
}

/**
 * Sends a request. A write fails unless it is known to have changed something.
 *
 * @param body sent as JSON, or unchanged if it is a file
 */
export async function call<T>(method: string, path: string, body?: unknown, extraHeaders?: Record<string, string>): Promise<T> {
  const isWrite = method !== "GET" && !QUERIES.test(path);
  let result: Fields;
  try {
    result = await jsonOf(await send(method, path, method === "GET" ? READ_TIMEOUT_MS : WRITE_TIMEOUT_MS, body, extraHeaders));
  } catch (failure) {
    // A proxy's 502 or 504 has no code.
    const isAnswered = failure instanceof ApiError && (failure.code !== "" || ![502, 504].includes(failure.status));
    throw isWrite && !isAnswered ? unknownOutcome() : failure;
  }
  if (isWrite && (result["changed"] === false || result["effect"] === "UNCHANGED")) {
    throw unchanged();
  }
  return result as T;
}

/** Fails unless the fields that an editor started with still have these values. */
export function requireUnchanged<T extends object>(seen: Partial<T>, current: T | undefined) {
  if (current === undefined || !hasFields(current, seen)) {
    throw conflict();
  }
}

function hasFields(resource: object, fields: object): boolean {
  return Object.entries(fields).every(([field, value]) => JSON.stringify((resource as Fields)[field]) === JSON.stringify(value));
}

/**
 * Saves an edit, unless the resource has changed since the editor opened. Its ETag covers the time between this check and the write.
 *
 * @param seen the editable fields when the editor opened; null to create the resource
 * @param readPath the path of the resource's GET, if it is another
 */
export async function put<T>(path: string, seen: object | null, body: object, readPath = path): Promise<T> {
  if (seen === null) {
    return call("PUT", path, body, CREATE_ONLY);
  }
  const response = await send("GET", readPath, READ_TIMEOUT_MS).catch((failure: unknown) => {
    throw failure instanceof ApiError && failure.status === 404 ? conflict() : failure;
  });
  const current = await jsonOf(response);
  requireUnchanged(seen, current);
  if (hasFields(current, body)) {
    throw unchanged();
  }
  // A proxy that compresses responses marks their ETags as weak.
  return call("PUT", path, body, { "If-Match": response.headers.get("ETag")?.replace(/^W\//, "") ?? "*" });
}

/** Fetches a file, which may take as long as a write. */
export async function download(path: string): Promise<Blob> {
  return (await send("GET", path, WRITE_TIMEOUT_MS)).blob();
}

/** Reads a response with a whole value, which may take as long as a file. */
export async function readWhole<T>(path: string): Promise<T> {
  return (await jsonOf(await send("GET", path, WRITE_TIMEOUT_MS))) as T;
}

async function jsonOf(response: Response): Promise<Fields> {
  const text = await response.text();
  return text.startsWith("{") ? (parseResponse(text) as Fields) : {};
}

async function send(method: string, path: string, timeoutMs: number, body?: unknown, extraHeaders?: Record<string, string>): Promise<Response> {
  const response = await fetch("api/v1/" + withNamespace(withEscapedDots(path)), {
    method,
    headers: {
      Accept: "application/json",
      // Prevents the browser from showing its own password prompt.
      "X-Mainstay-Console": "1",
      ...(body === undefined ? {} : { "Content-Type": "application/json" }),
      ...extraHeaders,
    },
    body: body === undefined ? null : body instanceof Blob ? body : JSON.stringify(body),
    cache: "no-store",
    signal: AbortSignal.timeout(timeoutMs),
  });
  if (!response.ok) {
    throw errorOf(response.status, await jsonOf(response));
  }
  return response;
}

export const CREATE_ONLY = { "If-None-Match": "*" };

export const name = encodeURIComponent;

export function listQuery({ page, pageSize, name: filter, sort, reverse }: ListQuery): string {
  return `page=${page}&pageSize=${pageSize}&name=${name(filter)}&sort=${sort}&reverse=${reverse}`;
}

/** Fetches a complete list. */
export async function items<T>(path: string): Promise<T[]> {
  return (await call<{ items: T[] }>("GET", path)).items;
}
