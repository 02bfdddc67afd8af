import { useEffect, useReducer } from "preact/hooks";
import { currentHash } from "./draft";

/** The parsed URL hash: the path segments after `#/`, and the view parameters after `?`. */
export interface HashLocation {
  names: string[];
  params: URLSearchParams;
}

const LOCATION_EVENT = "placechange";
/** The last query of each path, so that a list keeps its view when the user returns to it. */
const lastQueries = new Map<string, string>();

/** The namespace that links name, so that they show the same in another tab. */
let linkedNamespace = "";

export function setLinkedNamespace(namespace: string) {
  linkedNamespace = namespace;
}

function parts(): [path: string, query: string] {
  const hash = currentHash().replace(/^#\/?/, "");
  const at = hash.indexOf("?");
  return at < 0 ? [hash, ""] : [hash.slice(0, at), hash.slice(at + 1)];
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Returns the namespace that the URL names, or an empty string. */
export function requestedNamespace(): string {
  return new URLSearchParams(parts()[1]).get("namespace") ?? "";
}

export function useHashLocation(): HashLocation {
  const [, rerender] = useReducer<number, void>((n) => n + 1, 0);
  useEffect(() => {
    const onChange = () => rerender();
    addEventListener("hashchange", onChange);
    addEventListener(LOCATION_EVENT, onChange);
    return () => {
      removeEventListener("hashchange", onChange);
      removeEventListener(LOCATION_EVENT, onChange);
    };
  }, []);
  const [path, query] = parts();
  lastQueries.set(path, query);
  return { names: path.split("/").map(decoded), params: new URLSearchParams(query) };
}

/**
 * Updates the view parameters of the current path. An empty value removes its parameter.
 *
 * @param addToHistory whether to add a browser history entry; false for keystrokes in a search field
 */
export function setViewParams(changes: Record<string, string>, addToHistory: boolean) {
  const [path, query] = parts();
  const params = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) {
    if (value === "") {
      params.delete(name);
    } else {
      params.set(name, value);
    }
  }
  const address = hashOf(path, params);
  if (address !== location.hash) {
    history[addToHistory ? "pushState" : "replaceState"](null, "", address);
    dispatchEvent(new Event(LOCATION_EVENT));
  }
}

function hashOf(path: string, params: URLSearchParams): string {
  const query = new URLSearchParams([...params, ...(linkedNamespace === "" || params.has("namespace") ? [] : [["namespace", linkedNamespace]])]).toString();
  return "#/" + path + (query === "" ? "" : "?" + query);
}

function pathOf(names: string[]): string {
  return names.map(encodeURIComponent).join("/");
}

/** Builds a link to a console page. */
export function link(page: string, ...names: string[]): string {
  return linkWithParams({}, page, ...names);
}

/** Builds a link to a console page with view parameters. */
export function linkWithParams(params: Record<string, string>, page: string, ...names: string[]): string {
  const given = Object.entries(params).filter(([, value]) => value !== "");
  return hashOf(pathOf([page, ...names]), new URLSearchParams(given));
}

/** Makes `linkBack` of another path that shows the current list lead to its current view. */
export function rememberViewAs(page: string, ...names: string[]) {
  lastQueries.set(pathOf([page, ...names]), parts()[1]);
}

/** Builds a link back to a list, with its last view parameters. */
export function linkBack(page: string, ...names: string[]): string {
  const path = pathOf([page, ...names]);
  const params = new URLSearchParams(lastQueries.get(path) ?? "");
  params.delete("namespace");
  return hashOf(path, params);
}

/** Builds links to a service, or to all services, that keep the view of the service list. */
export function useServiceLink(): (service?: string) => string {
  const kept = Object.fromEntries([...useHashLocation().params].filter(([name]) => !name.startsWith(INSTANCE_PARAM_PREFIX)));
  return (service) => (service === undefined ? linkWithParams(kept, "registry") : linkWithParams(kept, "registry", service));
}

/** The prefix of the view parameters of a service's instance list. */
export const INSTANCE_PARAM_PREFIX = "i-";
