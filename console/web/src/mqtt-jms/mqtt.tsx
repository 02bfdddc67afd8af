import { mqttApi } from "../api/mqtt-jms";
import type { MqttSession, RetainedMessage } from "../api/schema";
import { RowLink } from "../data-table";
import { bytes, count, dateTime } from "../format";
import { link } from "../hash-router";
import { Text } from "../text";
import { CursorList, PayloadStart, ProtocolPage, type Tab } from "./parts";

const TABS: [Tab, Tab] = [
  { name: "sessions", title: "Sessions", List: Sessions },
  { name: "retained", title: "Retained messages", List: RetainedMessages },
];

export function Mqtt({ names }: { names: string[] }) {
  return <ProtocolPage title="MQTT" tabs={TABS} names={names} />;
}

function filtersOf({ filters, subscriptions }: MqttSession): string {
  return filters.join(", ") + (subscriptions > filters.length ? ` and ${subscriptions - filters.length} more` : "");
}

function Sessions({ vhost }: { vhost: string }) {
  return (
    <CursorList<MqttSession>
      noun="session"
      search="Find by start of client id"
      read={(cursor, prefix) => mqttApi.sessions(vhost, cursor, prefix)}
      nameOf={(each) => each.clientId}
      warning="Its subscriptions and messages are lost, its connection is closed, and its will is published."
      remove={(each) => mqttApi.deleteSession(vhost, each.clientId)}
      columns={[
        {
          title: "Client id",
          kind: "name",
          cell: ({ clientId, queue }) => (queue === undefined ? <Text value={clientId} /> : <RowLink href={link("queues", vhost, queue)} name={clientId} />),
        },
        { title: "User", kind: "name", cell: (each) => <Text value={each.user} /> },
        { title: "State", cell: ({ expiresMs }) => (expiresMs === undefined ? "connected" : `offline, expires ${dateTime(expiresMs)}`) },
        { title: "Subscriptions", kind: "name", cell: (each) => <Text value={filtersOf(each)} /> },
        { title: "Ready", kind: "number", cell: (each) => count(each.ready) },
        { title: "Unacked", kind: "number", cell: (each) => count(each.unacked) },
      ]}
    />
  );
}

function RetainedMessages({ vhost }: { vhost: string }) {
  return (
    <CursorList<RetainedMessage>
      noun="retained message"
      search="Find by start of topic"
      read={(cursor, prefix) => mqttApi.retained(vhost, cursor, prefix)}
      nameOf={(each) => each.topic}
      warning="New subscribers no longer receive it."
      remove={(each) => mqttApi.deleteRetained(vhost, each.topic)}
      columns={[
        { title: "Topic", kind: "name", cell: (each) => <Text value={each.topic} /> },
        { title: "Payload", kind: "name", cell: (each) => <PayloadStart of={each} /> },
        { title: "Size", kind: "number", cell: (each) => bytes(each.bytes) },
        { title: "QoS", kind: "number", cell: (each) => each.qos },
        { title: "Expires", cell: ({ expiresMs }) => (expiresMs === undefined ? "never" : dateTime(expiresMs)) },
      ]}
    />
  );
}
