import { Account } from "./account";
import { link, linkBack } from "./hash-router";
import { Definitions } from "./definitions";
import { t } from "./i18n";
import { live, useLive } from "./live";
import { Policies } from "./policies";
import { User, Users } from "./users";
import { VirtualHosts } from "./vhosts";

const TITLES = {
  vhosts: t("Virtual hosts"),
  policies: t("Policies"),
  users: t("Users"),
  definitions: t("Definitions"),
  account: t("Your password"),
};

type Tab = keyof typeof TITLES;

/** The tabs shown to the user's role. The node enforces the permissions. */
function tabs(): Tab[] {
  const all: Tab[] = live.isAdmin ? ["vhosts", "policies", "users", "definitions"] : ["vhosts", "policies"];
  return live.session?.user ? [...all, "account"] : all;
}

/** @param names the URL's path segments, starting with the tab */
export function Administration({ names }: { names: string[] }) {
  useLive();
  const offered = tabs();
  const tab = offered.find((each) => each === names[0]) ?? "vhosts";
  const name = names[1];
  return (
    <>
      <h1>{t("Administration")}</h1>
      <nav class="tabs" aria-label={t("Administration")}>
        {offered.map((each) => (
          <a key={each} href={name && each === tab ? link("admin", each) : linkBack("admin", each)} aria-current={each === tab ? "page" : undefined}>
            {TITLES[each]}
          </a>
        ))}
      </nav>
      {tab === "vhosts" && <VirtualHosts />}
      {tab === "policies" && <Policies key={name} vhost={name || live.defaultVhost} />}
      {tab === "users" && (name ? <User key={name} name={name} /> : <Users />)}
      {tab === "definitions" && <Definitions />}
      {tab === "account" && <Account />}
    </>
  );
}
