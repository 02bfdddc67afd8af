import { t } from "./i18n";
import { Text } from "./text";

function split(nacosName: string): { group: string; name: string } {
  const at = nacosName.indexOf("@@");
  return at < 0 ? { group: "DEFAULT_GROUP", name: nacosName } : { group: nacosName.slice(0, at), name: nacosName.slice(at + 2) };
}

function distinct(nacosNames: string[], part: "group" | "name"): string {
  return [...new Set(nacosNames.map((each) => split(each)[part]))].join(", ");
}

/** Returns the name that Nacos clients gave a service, or else the registry's, which is in upper case. */
export function spellingOf(service: string, nacosNames: string[]): string {
  return distinct(nacosNames, "name") || service;
}

export function NacosGroup({ nacosNames }: { nacosNames: string[] }) {
  return nacosNames.length === 0 ? null : <small class="nacos-group" title={t("Nacos group")}><Text value={distinct(nacosNames, "group")} /></small>;
}
