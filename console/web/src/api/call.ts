/** Sends requests to the admin API. Its OpenAPI description documents each field. */

import { fromNode, t } from "../i18n";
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

export type Fields = Record<string, unknown>;

/** The result of a write. `changed` is false if the requested state already existed. */
export type WriteResult = Partial<schema.ChangedTopology>;

/** A response with a status other than 2xx. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly code = "",
  ) {
    super(message);
  }
}

const READ_TIMEOUT_MS = 5_000;
/** Writes wait for the disk, and a move waits for it for each of its messages. */
const WRITE_TIMEOUT_MS = 30_000;

/** The paths of the resources that are in the selected namespace. Registry calls name it themselves. */
const NAMESPACED = /^(messaging\/(topics|groups|acls)|documents|document-archive|jobs|coordination|redis|kv|rocketmq|transactions|gateway\/routes)\b/;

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

/** @param body sent as JSON, or unchanged if it is a file */
export async function call<T>(method: string, path: string, body?: unknown, extraHeaders?: Record<string, string>): Promise<T> {
  return (await jsonOf(await send(method, path, method === "GET" ? READ_TIMEOUT_MS : WRITE_TIMEOUT_MS, body, extraHeaders))) as T;
}

/** Fetches a file, which may take as long as a write. */
export async function download(path: string): Promise<Blob> {
  return (await send("GET", path, WRITE_TIMEOUT_MS)).blob();
}

async function jsonOf(response: Response) {
  const text = await response.text();
  return text.startsWith("{") ? JSON.parse(text) : {};
}

async function send(method: string, path: string, timeoutMs: number, body?: unknown, extraHeaders?: Record<string, string>): Promise<Response> {
  const response = await fetch("api/v1/" + withNamespace(path), {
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
    const value = await jsonOf(response);
    const allowed = value.allowed ? " " + t("Allowed: {allowed}.", { allowed: fromNode(value.allowed) }) : "";
    throw new ApiError(response.status, value.message ? fromNode(asSentence(value.message)) + allowed : t("The node returned HTTP {status}.", { status: response.status }), value.code);
  }
  return response;
}

/** Capitalizes and punctuates a server message, which may be written to follow a colon in a log. */
function asSentence(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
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
