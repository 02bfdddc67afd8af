import { jmsApi } from "../api/mqtt-jms";
import type { DurableSubscription, ScheduledMessage } from "../api/schema";
import { PolledList, RowLink } from "../data-table";
import { bytes, count, dateTime } from "../format";
import { link } from "../hash-router";
import { Text } from "../text";
import { CursorList, PayloadStart, ProtocolPage, type Tab, useDeletion } from "./parts";

const TABS: [Tab, Tab] = [
  { name: "subscriptions", title: "Durable subscriptions", List: Subscriptions },
  { name: "scheduled", title: "Scheduled messages", List: ScheduledMessages },
];

export function Jms({ names }: { names: string[] }) {
  return <ProtocolPage title="JMS" tabs={TABS} names={names} />;
}

function Subscriptions({ vhost }: { vhost: string }) {
  const { actions, dialog, epoch } = useDeletion<DurableSubscription>({
    noun: "subscription",
    nameOf: ({ name, clientId }) => (clientId === "" ? name : `${name} of ${clientId}`),
    warning: "Its messages are lost. It must have no consumer.",
    remove: (each) => jmsApi.deleteSubscription(vhost, each),
  });
  return (
    <>
      {dialog}
      <PolledList<DurableSubscription>
        noun="subscription"
        read={(query) => jmsApi.subscriptions(vhost, query)}
        epoch={epoch}
        empty="No durable subscriptions."
        keyOf={(each) => each.queue}
        columns={[
          { title: "Subscription", sort: "name", kind: "name", cell: (each) => <RowLink href={link("queues", vhost, each.queue)} name={each.name} /> },
          { title: "Client id", sort: "clientId", kind: "name", cell: (each) => <Text value={each.clientId} /> },
          { title: "Topic", sort: "topic", kind: "name", cell: (each) => <Text value={each.topic} /> },
          { title: "Selector", kind: "name", cell: (each) => <Text value={each.selector ?? ""} /> },
          { title: "Consumers", sort: "consumers", kind: "number", cell: (each) => count(each.consumers) },
          { title: "Ready", sort: "ready", kind: "number", cell: (each) => count(each.ready) },
          { title: "Unacked", sort: "unacked", kind: "number", cell: (each) => count(each.unacked) },
          ...actions,
        ]}
      />
    </>
  );
}

function destinationOf({ exchange, routingKey }: ScheduledMessage): string {
  switch (exchange) {
    case undefined:
      return "unreadable";
    case "":
      return `queue ${routingKey}`;
    case "amq.topic":
      return `topic ${routingKey}`;
    default:
      return `exchange ${exchange}, key ${routingKey}`;
  }
}

function ScheduledMessages({ vhost }: { vhost: string }) {
  return (
    <CursorList<ScheduledMessage>
      noun="scheduled message"
      read={(cursor) => jmsApi.scheduled(vhost, cursor)}
      nameOf={(each) => each.messageId ?? each.id}
      warning="Its other repeats stay scheduled."
      remove={(each) => jmsApi.deleteScheduled(vhost, each.id)}
      columns={[
        { title: "Due", cell: (each) => dateTime(each.dueMs) },
        { title: "Destination", kind: "name", cell: (each) => <Text value={destinationOf(each)} /> },
        { title: "Message id", kind: "name", cell: (each) => <Text value={each.messageId ?? ""} /> },
        { title: "Payload", kind: "name", cell: (each) => <PayloadStart of={each} /> },
        { title: "Size", kind: "number", cell: (each) => bytes(each.bytes) },
      ]}
    />
  );
}
