import { mqttApi } from "../api/mqtt-jms";
import type { MqttSession, RetainedMessage } from "../api/schema";
import { RowLink } from "../data-table";
import { bytes, count, dateTime } from "../format";
import { link } from "../hash-router";
import { t, tx } from "../i18n";
import { Text } from "../text";
import { CursorList, PayloadStart, ProtocolPage, type Tab } from "./parts";

const TABS: [Tab, Tab] = [
  { name: "sessions", title: t("Sessions"), List: Sessions },
  { name: "retained", title: t("Retained messages"), List: RetainedMessages, hasMessages: true },
];

export function Mqtt({ names }: { names: string[] }) {
  return <ProtocolPage title="MQTT" tabs={TABS} names={names} />;
}

function filtersOf({ filters, subscriptions }: MqttSession): string {
  return subscriptions > filters.length ? t("{filters} and {count} more", { filters: filters.join(", "), count: count(subscriptions - filters.length) }) : filters.join(", ");
}

function Sessions({ vhost }: { vhost: string }) {
  return (
    <CursorList<MqttSession>
      empty={t("No sessions.")}
      texts={{
        title: t("Delete session"),
        button: (name) => t("Delete session {name}", { name }),
        question: (name) => tx("This deletes the session {name}.", { name }),
        done: (name) => t("The session {name} was deleted.", { name }),
      }}
      search={{ label: t("Find by client id"), noMatch: t("No client id matches the search."), isScan: true }}
      read={(cursor, find) => mqttApi.sessions(vhost, cursor, find)}
      nameOf={(each) => each.clientId}
      warning={t("Its subscriptions and messages are lost, its connection is closed, and its will is published.")}
      remove={(each) => mqttApi.deleteSession(vhost, each.clientId)}
      columns={[
        {
          title: t("Client id"),
          kind: "name",
          cell: ({ clientId, queue }) => (queue === undefined ? <Text value={clientId} /> : <RowLink href={link("queues", vhost, queue)} name={clientId} />),
        },
        { title: t("User"), kind: "name", cell: (each) => <Text value={each.user} /> },
        { title: t("State"), cell: ({ expiresMs }) => (expiresMs === undefined ? t("connected") : t("offline, expires {time}", { time: dateTime(expiresMs) })) },
        { title: t("Subscriptions"), kind: "name", cell: (each) => <Text value={filtersOf(each)} /> },
        { title: t("Ready"), kind: "number", cell: (each) => count(each.ready) },
        { title: t("Unacked"), kind: "number", cell: (each) => count(each.unacked) },
      ]}
    />
  );
}

function RetainedMessages({ vhost }: { vhost: string }) {
  return (
    <CursorList<RetainedMessage>
      empty={t("No retained messages.")}
      texts={{
        title: t("Delete retained message"),
        button: (name) => t("Delete retained message {name}", { name }),
        question: (name) => tx("This deletes the retained message {name}.", { name }),
        done: (name) => t("The retained message {name} was deleted.", { name }),
      }}
      search={{ label: t("Find by topic"), noMatch: t("No topic matches the search."), isScan: true }}
      read={(cursor, find) => mqttApi.retained(vhost, cursor, find)}
      nameOf={(each) => each.topic}
      warning={t("New subscribers no longer receive it.")}
      remove={(each) => mqttApi.deleteRetained(vhost, each.topic)}
      columns={[
        { title: t("Topic"), kind: "name", cell: (each) => <Text value={each.topic} /> },
        { title: t("Payload"), kind: "name", cell: (each) => <PayloadStart key={each.topic + each.payload} of={each} load={() => mqttApi.wholeRetained(vhost, each.topic)} /> },
        { title: t("Size"), kind: "number", cell: (each) => bytes(each.bytes) },
        { title: "QoS", kind: "number", cell: (each) => each.qos },
        { title: t("Expires"), cell: ({ expiresMs }) => (expiresMs === undefined ? t("expiry|never") : dateTime(expiresMs)) },
      ]}
    />
  );
}
