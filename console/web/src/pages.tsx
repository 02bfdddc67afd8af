import type { ComponentChildren } from "preact";
import { Administration } from "./administration";
import { Connections } from "./client-connections";
import { Coordination } from "./coordination";
import { Documents } from "./documents/list";
import { Exchange, Exchanges } from "./exchanges";
import { t, verbatim } from "./i18n";
import { Jobs } from "./jobs";
import { KvPage } from "./kv/page";
import { live } from "./live";
import { ServiceMap } from "./map/page";
import { Jms } from "./mqtt-jms/jms";
import { Mqtt } from "./mqtt-jms/mqtt";
import { Nodes } from "./nodes";
import { Overview } from "./overview";
import { Queue } from "./queue";
import { Queues } from "./queues";
import { Redis } from "./redis/keys";
import { Registry } from "./registry";
import { RocketMq } from "./rocketmq/page";
import { Routes } from "./routes";
import { TeamOverview } from "./team-overview";
import { Topics } from "./topics";
import { Transactions } from "./transactions";

/** The sections of the navigation, in order. The first has no heading. */
export const SECTIONS = { "": "", services: t("Services"), messaging: t("Messaging"), workflows: t("Workflows"), data: t("Data"), cluster: t("Cluster") };

export interface ConsolePage {
  /** The first segment of the URL's path. */
  name: string;
  title: string;
  section: keyof typeof SECTIONS;
  /** Whether the page requires a user as soon as one exists, even on an open port. */
  needsUser?: boolean;
  /** Whether the page shows no stored data, so that a MONITOR may see it. */
  isStatus?: boolean;
  /** Returns the path segments of the list that the page shows without any. */
  start?: () => string[];
  /** Returns the virtual host in the path segments if the page is about one; empty for the default. */
  vhost?: (names: string[]) => string | undefined;
  /** @param names the URL's path segments after the page */
  render: (names: string[]) => ComponentChildren;
}

/** All pages, in the order of the navigation. The first is the start page. */
export const PAGES: [ConsolePage, ...ConsolePage[]] = [
  { name: "overview", title: t("Overview"), section: "", isStatus: true, render: () => (live.isBound ? <TeamOverview /> : <Overview />) },
  { name: "map", title: t("Service map"), section: "", needsUser: true, render: () => <ServiceMap /> },

  { name: "registry", title: t("Registry"), section: "services", render: ([service]) => <Registry selected={service || null} /> },
  { name: "documents", title: t("Documents"), section: "services", needsUser: true, render: (names) => <Documents names={names} /> },
  { name: "routes", title: t("Routes"), section: "services", render: (names) => <Routes names={names} /> },

  { name: "queues", title: t("Queues"), section: "messaging", needsUser: true, isStatus: true, ...inVhost(Queues, Queue) },
  { name: "exchanges", title: t("Exchanges"), section: "messaging", needsUser: true, isStatus: true, ...inVhost(Exchanges, Exchange) },
  { name: "topics", title: t("Topics"), section: "messaging", needsUser: true, isStatus: true, start: () => ["topics"], render: (names) => <Topics names={names} /> },
  { name: "rocketmq", title: "RocketMQ", section: "messaging", needsUser: true, start: () => ["groups"], render: (names) => <RocketMq names={names} /> },
  { name: "mqtt", title: "MQTT", section: "messaging", needsUser: true, isStatus: true, vhost: ([, vhost = ""]) => vhost, render: (names) => <Mqtt names={names} /> },
  { name: "jms", title: "JMS", section: "messaging", needsUser: true, isStatus: true, vhost: ([, vhost = ""]) => vhost, render: (names) => <Jms names={names} /> },

  { name: "transactions", title: t("Transactions"), section: "workflows", render: ([gid = ""]) => <Transactions gid={gid} /> },
  { name: "jobs", title: t("Jobs"), section: "workflows", needsUser: true, render: ([name = ""]) => <Jobs name={name} /> },

  { name: "coordination", title: t("Coordination"), section: "data", render: (names) => <Coordination names={names} /> },
  { name: "redis", title: "Redis", section: "data", needsUser: true, render: ([database = ""]) => <Redis number={Number(database)} /> },
  { name: "etcd", title: verbatim("etcd"), section: "data", needsUser: true, start: () => ["keys"], render: (names) => <KvPage key="etcd" store="etcd" names={names} /> },
  { name: "consul", title: verbatim("Consul"), section: "data", needsUser: true, start: () => ["keys"], render: (names) => <KvPage key="consul" store="consul" names={names} /> },

  { name: "nodes", title: t("Nodes"), section: "cluster", isStatus: true, render: () => <Nodes /> },
  { name: "connections", title: t("Connections"), section: "cluster", needsUser: true, isStatus: true, render: ([id = ""]) => <Connections id={id} /> },
  { name: "admin", title: t("Administration"), section: "cluster", needsUser: true, isStatus: true, vhost: ([tab, vhost = ""]) => (tab === "policies" ? vhost : undefined), render: (names) => <Administration names={names} /> },
];

/** Returns the pages that the user may see. */
export const visiblePages = () => PAGES.filter((each) => each.isStatus || !live.isMonitor);

/** Renders `List` for the path `vhost`, and `Item` for `vhost/name`. */
function inVhost(List: typeof Queues, Item: typeof Queue): Pick<ConsolePage, "start" | "vhost" | "render"> {
  return {
    start: () => [live.defaultVhost],
    vhost: ([first = ""]) => first,
    render: ([first, name]) => {
      const vhost = first || live.defaultVhost;
      return name ? <Item key={vhost + "/" + name} vhost={vhost} name={name} /> : <List key={vhost} vhost={vhost} />;
    },
  };
}
