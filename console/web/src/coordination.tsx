import { Cache, Caches } from "./caches";
import { ClientSession, ClientSessions } from "./client-sessions";
import { link } from "./hash-router";
import { t } from "./i18n";
import { Counters, Locks } from "./locks";
import { Znodes } from "./znodes";

const TABS = { znodes: t("Znodes"), sessions: t("Sessions"), locks: t("Locks"), counters: t("Counters"), caches: t("Caches") };

/** Shows znodes, sessions, locks, counters and caches. */
export function Coordination({ names }: { names: string[] }) {
  const [tab = "", second = ""] = names;
  const shown = Object.hasOwn(TABS, tab) ? tab : "znodes";
  return (
    <>
      <div class="title">
        <h1>{t("Coordination")}</h1>
      </div>
      <nav class="tabs" aria-label={t("Coordination")}>
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={link("coordination", name)} aria-current={name === shown ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      {shown === "znodes" && <Znodes path={second || "/"} />}
      {shown === "sessions" && (second === "" ? <ClientSessions /> : <ClientSession key={second} id={second} />)}
      {shown === "locks" && <Locks />}
      {shown === "counters" && <Counters />}
      {shown === "caches" && (second === "" ? <Caches /> : <Cache key={second} name={second} />)}
    </>
  );
}
