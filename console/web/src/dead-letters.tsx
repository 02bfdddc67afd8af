import type { Queue, QueuedMessage } from "./api";
import { t, tx } from "./i18n";
import { Text } from "./text";

const REASONS: Record<string, string> = { rejected: t("rejected"), expired: t("expired"), maxlen: t("over the length limit"), delivery_limit: t("over the delivery limit") };

/** Returns the queue and the reason of a message's latest death, if it is a dead letter. */
export function lastDeathOf({ headers }: QueuedMessage): { queue: string; reason: string } | undefined {
  const deaths = headers?.["x-death"];
  const { queue, reason } = (Array.isArray(deaths) ? deaths[0] : undefined) ?? {};
  return typeof queue === "string" && typeof reason === "string" ? { queue, reason: Object.hasOwn(REASONS, reason) ? REASONS[reason]! : reason } : undefined;
}

export function DeadLetterTag({ message }: { message: QueuedMessage }) {
  const death = lastDeathOf(message);
  return death === undefined ? null : <span class="tag warn">{tx("dead letter: {reason} in {queue}", { reason: <Text value={death.reason} max={40} />, queue: <Text value={death.queue} /> })}</span>;
}

/** Warns that the dead letters of a queue reach no other queue. */
export function DeadLetterWarning({ queue: { deadLetterProblem, settings } }: { queue: Queue }) {
  const exchange = <Text value={settings?.deadLetterExchange ?? ""} />;
  return deadLetterProblem === undefined ? null : (
    <p class="banner warn" role="status">
      {deadLetterProblem === "NO_EXCHANGE" && tx("The dead letter exchange {exchange} does not exist, so dead letters reach no queue. Create it, and bind a queue to it.", { exchange })}
      {deadLetterProblem === "NO_BINDING" && tx("The dead letter exchange {exchange} has no binding, so dead letters reach no queue. Bind a queue to it.", { exchange })}
      {deadLetterProblem === "NO_ROUTE" && tx("The routing key {key} matches no binding of the dead letter exchange {exchange}, so dead letters reach no queue.", { key: <Text value={settings?.deadLetterRoutingKey ?? ""} />, exchange })}
      {deadLetterProblem === "NO_QUEUE" && tx("Dead letters are routed to the queue {queue}, which does not exist. Create it.", { queue: <Text value={settings?.deadLetterRoutingKey ?? ""} /> })}
    </p>
  );
}
