import { useEffect, useReducer } from "preact/hooks";

/** The parsed URL hash: the path segments after `#/`, and the view parameters after `?`. */
export interface Place {
  names: string[];
  shown: URLSearchParams;
}

const MOVED = "placechange";
/** The last query of each path, so that a list keeps its view when the user returns to it. */
const remembered = new Map<string, string>();

function parts(): [path: string, query: string] {
  const hash = location.hash.replace(/^#\/?/, "");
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

export function usePlace(): Place {
  const [, again] = useReducer<number, void>((n) => n + 1, 0);
  useEffect(() => {
    const follow = () => again();
    addEventListener("hashchange", follow);
    addEventListener(MOVED, follow);
    return () => {
      removeEventListener("hashchange", follow);
      removeEventListener(MOVED, follow);
    };
  }, []);
  const [path, query] = parts();
  remembered.set(path, query);
  return { names: path.split("/").map(decoded), shown: new URLSearchParams(query) };
}

/**
 * Updates the view parameters of the current path. An empty value removes its parameter.
 *
 * @param step whether to add a browser history entry; false for keystrokes in a search field
 */
export function showAs(changes: Record<string, string>, step: boolean) {
  const [path, query] = parts();
  const shown = new URLSearchParams(query);
  for (const [name, value] of Object.entries(changes)) {
    if (value === "") {
      shown.delete(name);
    } else {
      shown.set(name, value);
    }
  }
  const address = hashOf(path, shown);
  if (address !== location.hash) {
    history[step ? "pushState" : "replaceState"](null, "", address);
    dispatchEvent(new Event(MOVED));
  }
}

function hashOf(path: string, shown: URLSearchParams): string {
  const query = shown.toString();
  return "#/" + path + (query === "" ? "" : "?" + query);
}

function pathOf(names: string[]): string {
  return names.map(encodeURIComponent).join("/");
}

/** Builds a link to a console page. */
export function link(page: string, ...names: string[]): string {
  return "#/" + pathOf([page, ...names]);
}

/** Builds a link to a console page with view parameters. */
export function linkAs(shown: Record<string, string>, page: string, ...names: string[]): string {
  const given = Object.entries(shown).filter(([, value]) => value !== "");
  return hashOf(pathOf([page, ...names]), new URLSearchParams(given));
}

/** Builds a link back to a list, with its last view parameters. */
export function linkBack(page: string, ...names: string[]): string {
  const path = pathOf([page, ...names]);
  return hashOf(path, new URLSearchParams(remembered.get(path) ?? ""));
}

/** Builds links to a service, or to all services, that keep the view of the service list. */
export function useServiceLink(): (service?: string) => string {
  const kept = Object.fromEntries([...usePlace().shown].filter(([name]) => !name.startsWith(INSTANCES)));
  return (service) => (service === undefined ? linkAs(kept, "registry") : linkAs(kept, "registry", service));
}

/** The prefix of the view parameters of a service's instance list. */
export const INSTANCES = "i-";
