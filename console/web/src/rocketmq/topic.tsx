import { useState } from "preact/hooks";
import { rocketMqApi } from "../api/rocketmq";
import { dateTimeMs } from "../format";
import { Field, textOf } from "../forms";
import { linkBack, setViewParams, useHashLocation } from "../hash-router";
import { t } from "../i18n";
import { live } from "../live";
import { ResourceHeading, Tabs } from "../page-parts";
import { usePolled } from "../polling";
import { MessageTable, PendingMessages } from "./messages";

const TABS = { find: t("Find messages"), delayed: t("Delayed"), half: t("Half messages") };

/** Finds a topic's messages, and lists those that consumers cannot see yet. */
export function TopicPage({ name, tab }: { name: string; tab: string }) {
  const current = Object.hasOwn(TABS, tab) ? tab : "find";
  return (
    <div class="listing">
      <ResourceHeading name={name} up={linkBack("rocketmq", "topics")} upLabel={t("All topics")} />
      {live.canWrite ? (
        <>
          <Tabs titles={TABS} current={current} href={(each) => linkBack("rocketmq", "topics", name, each)} />
          {current === "find" ? <Finder topic={name} /> : <PendingMessages key={current} topic={name} half={current === "half"} empty={current === "half" ? t("No half messages.") : t("No delayed messages.")} />}
        </>
      ) : (
        <p class="panel notice">{t("Only operators can read messages.")}</p>
      )}
    </div>
  );
}

function Finder({ topic }: { topic: string }) {
  const text = useHashLocation().params.get("key") ?? "";
  const [searches, setSearches] = useState(0);
  return (
    <>
      <form
        class="filters"
        onSubmit={(event) => {
          event.preventDefault();
          setViewParams({ key: textOf(new FormData(event.currentTarget), "key").trim() }, true);
          setSearches(searches + 1);
        }}
      >
        <Field key={text} label={t("Key or message ID")} name="key" value={text} required />
        <button type="submit" class="primary">{t("Search")}</button>
      </form>
      {text !== "" && <Matches key={searches + text} topic={topic} text={text} />}
    </>
  );
}

function Matches({ topic, text }: { topic: string; text: string }) {
  const [untilMs, setUntilMs] = useState("");
  const { value: found, problem, notFound } = usePolled("matches " + untilMs, () => rocketMqApi.find(topic, text, untilMs), 0);
  if (found === null) {
    return <p class="panel notice">{notFound ? t("This topic does not exist.") : problem || t("Searching…")}</p>;
  }
  return (
    <>
      <MessageTable items={found.items} empty={found.searchedToMs === undefined && !found.pendingIncomplete ? t("No message was found.") : t("No message was found so far.")} />
      {found.pendingIncomplete && <p>{t("Not all delayed and half messages were searched. Their tabs list them.")}</p>}
      {found.searchedToMs !== undefined && (
        <p>{t("The search stopped at {time}.", { time: dateTimeMs(found.searchedToMs) })} <button type="button" onClick={() => setUntilMs(String(found.searchedToMs))}>{t("Search older messages")}</button></p>
      )}
    </>
  );
}
