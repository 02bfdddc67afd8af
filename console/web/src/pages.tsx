import type { ComponentChildren } from "preact";
import { Administration } from "./administration";
import { Connections } from "./client-connections";
import { Coordination } from "./coordination";
import { Documents } from "./documents/list";
import { Exchange, Exchanges } from "./exchanges";
import { Jobs } from "./jobs";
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
import { Topics } from "./topics";
import { Transactions } from "./transactions";

/** The sections of the navigation, in order. The first has no heading. */
export const SECTIONS = ["", "Services", "Messaging", "Workflows", "Data", "Cluster"] as const;

export interface ConsolePage {
  /** The first segment of the URL's path. */
  name: string;
  title: string;
  section: (typeof SECTIONS)[number];
  /** Whether the page requires a user as soon as one exists, even on an open port. */
  needsUser?: boolean;
  /** @param names the URL's path segments after the page */
  render: (names: string[]) => ComponentChildren;
}

/** All pages, in the order of the navigation. The first is the start page. */
export const PAGES: [ConsolePage, ...ConsolePage[]] = [
  { name: "overview", title: "Overview", section: "", render: () => <Overview /> },
  { name: "map", title: "Service map", section: "", needsUser: true, render: () => <ServiceMap /> },

  { name: "registry", title: "Registry", section: "Services", render: ([service]) => <Registry selected={service || null} /> },
  { name: "documents", title: "Documents", section: "Services", needsUser: true, render: (names) => <Documents names={names} /> },
  { name: "routes", title: "Routes", section: "Services", render: (names) => <Routes names={names} /> },

  { name: "queues", title: "Queues", section: "Messaging", needsUser: true, render: inVhost(Queues, Queue) },
  { name: "exchanges", title: "Exchanges", section: "Messaging", needsUser: true, render: inVhost(Exchanges, Exchange) },
  { name: "topics", title: "Topics", section: "Messaging", needsUser: true, render: (names) => <Topics names={names} /> },
  { name: "rocketmq", title: "RocketMQ", section: "Messaging", needsUser: true, render: (names) => <RocketMq names={names} /> },
  { name: "mqtt", title: "MQTT", section: "Messaging", needsUser: true, render: (names) => <Mqtt names={names} /> },
  { name: "jms", title: "JMS", section: "Messaging", needsUser: true, render: (names) => <Jms names={names} /> },

  { name: "transactions", title: "Transactions", section: "Workflows", render: ([gid = ""]) => <Transactions gid={gid} /> },
  { name: "jobs", title: "Jobs", section: "Workflows", needsUser: true, render: ([name = ""]) => <Jobs name={name} /> },

  { name: "coordination", title: "Coordination", section: "Data", render: (names) => <Coordination names={names} /> },
  { name: "redis", title: "Redis", section: "Data", needsUser: true, render: ([database = ""]) => <Redis number={Number(database)} /> },

  { name: "nodes", title: "Nodes", section: "Cluster", render: () => <Nodes /> },
  { name: "connections", title: "Connections", section: "Cluster", needsUser: true, render: ([id = ""]) => <Connections id={id} /> },
  { name: "admin", title: "Administration", section: "Cluster", needsUser: true, render: (names) => <Administration names={names} /> },
];

/** Renders `List` for the path `vhost`, and `Item` for `vhost/name`. */
function inVhost(List: typeof Queues, Item: typeof Queue): ConsolePage["render"] {
  return ([first, name]) => {
    const vhost = first || live.defaultVhost;
    return name ? <Item key={vhost + "/" + name} vhost={vhost} name={name} /> : <List key={vhost} vhost={vhost} />;
  };
}
