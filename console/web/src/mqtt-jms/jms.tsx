import { jmsApi } from "../api/mqtt-jms";
import type { DurableSubscription, ScheduledMessage } from "../api/schema";
import { PolledList, RowLink } from "../data-table";
import { bytes, count, dateTime, pluralize } from "../format";
import { link } from "../hash-router";
import { t, tx } from "../i18n";
import { Text } from "../text";
import { CursorList, PayloadStart, ProtocolPage, type Tab, useDeletion } from "./parts";

const TABS: [Tab, Tab] = [
  { name: "subscriptions", title: t("Durable subscriptions"), List: Subscriptions },
  { name: "scheduled", title: t("Scheduled messages"), List: ScheduledMessages, hasMessages: true },
];

export function Jms({ names }: { names: string[] }) {
  return <ProtocolPage title="JMS" tabs={TABS} names={names} />;
}

function Subscriptions({ vhost }: { vhost: string }) {
  const { actions, dialog, epoch } = useDeletion<DurableSubscription>({
    texts: {
      title: t("Delete subscription"),
      button: (name) => t("Delete subscription {name}", { name }),
      question: (name) => tx("This deletes the subscription {name}.", { name }),
      done: (name) => t("The subscription {name} was deleted.", { name }),
    },
    nameOf: ({ name, clientId }) => (clientId === "" ? name : t("{name} of {clientId}", { name, clientId })),
    warning: t("Its messages are lost. It must have no consumer."),
    remove: (each) => jmsApi.deleteSubscription(vhost, each),
  });
  return (
    <>
      {dialog}
      <PolledList<DurableSubscription>
        total={(n) => pluralize(n, "subscription")}
        search={t("Find subscriptions")}
        noMatch={t("No subscription matches the search.")}
        read={(query) => jmsApi.subscriptions(vhost, query)}
        epoch={epoch}
        empty={t("No durable subscriptions.")}
        keyOf={(each) => each.queue}
        columns={[
          { title: t("Subscription"), sort: "name", kind: "name", cell: (each) => <RowLink href={link("queues", vhost, each.queue)} name={each.name} /> },
          { title: t("Client id"), sort: "clientId", kind: "name", cell: (each) => <Text value={each.clientId} /> },
          { title: t("Topic"), sort: "topic", kind: "name", cell: (each) => <Text value={each.topic} /> },
          { title: t("Selector"), kind: "name", cell: (each) => <Text value={each.selector ?? ""} /> },
          { title: t("Consumers"), sort: "consumers", kind: "number", cell: (each) => count(each.consumers) },
          { title: t("Ready"), sort: "ready", kind: "number", cell: (each) => count(each.ready) },
          { title: t("Unacked"), sort: "unacked", kind: "number", cell: (each) => count(each.unacked) },
          ...actions,
        ]}
      />
    </>
  );
}

function destinationOf({ exchange, routingKey }: ScheduledMessage): string {
  switch (exchange) {
    case undefined:
      return t("unreadable");
    case "":
      return t("queue {routingKey}", { routingKey });
    case "amq.topic":
      return t("topic {routingKey}", { routingKey });
    default:
      return t("exchange {exchange}, key {routingKey}", { exchange, routingKey });
  }
}

function ScheduledMessages({ vhost }: { vhost: string }) {
  return (
    <CursorList<ScheduledMessage>
      empty={t("No scheduled messages.")}
      texts={{
        title: t("Delete scheduled message"),
        button: (name) => t("Delete scheduled message {name}", { name }),
        question: (name) => tx("This deletes the scheduled message {name}.", { name }),
        done: (name) => t("The scheduled message {name} was deleted.", { name }),
      }}
      read={(cursor) => jmsApi.scheduled(vhost, cursor)}
      nameOf={(each) => each.messageId ?? each.id}
      warning={t("Its other repeats stay scheduled.")}
      remove={(each) => jmsApi.deleteScheduled(vhost, each.id)}
      columns={[
        { title: t("Due"), cell: (each) => dateTime(each.dueMs) },
        { title: t("Destination"), kind: "name", cell: (each) => <Text value={destinationOf(each)} /> },
        { title: t("Message id"), kind: "name", cell: (each) => <Text value={each.messageId ?? ""} /> },
        { title: t("Payload"), kind: "name", cell: (each) => <PayloadStart key={each.id} of={each} load={() => jmsApi.wholeScheduled(vhost, each.id)} /> },
        { title: t("Size"), kind: "number", cell: (each) => bytes(each.bytes) },
      ]}
    />
  );
}
