import { Fragment } from "preact";
import { useEffect, useErrorBoundary, useRef } from "preact/hooks";
import { StaleData } from "./banners";
import { DialogScope, namespaceScope } from "./dialog";
import { linkBack, useHashLocation, link, rememberViewAs } from "./hash-router";
import { chooseLanguage, fromNode, language, LANGUAGES, t } from "./i18n";
import { live, useLive } from "./live";
import { NamespaceSwitcher, useSelectedNamespace } from "./namespace-switcher";
import { PAGES, SECTIONS, type ConsolePage, visiblePages } from "./pages";
import { SignIn } from "./signin";
import { onSignInElsewhere } from "./single-sign-on";
import { plainText } from "./text";
import { useTheme, type Theme } from "./theme";

export function App() {
  const { connection, overview, session } = useLive();
  const [name, ...names] = useHashLocation().names;
  const page = visiblePages().find((each) => each.name === name) ?? PAGES[0];
  const namespace = useSelectedNamespace(page.name);
  if (names.length === 0 && page.start !== undefined) {
    rememberViewAs(page.name, ...page.start());
  }
  useEffect(() => {
    document.title = `${page.title} · ${overview?.node ?? "Mainstay"}`;
  }, [page, overview?.node]);
  return (
    <div class="shell">
      <Sidebar page={page} />
      <main id="main" tabIndex={-1}>
        <StaleData live={live} />
        {connection === "signed-out" || (live.needsUser && page.needsUser) ? (
          <SignIn />
        ) : overview === null ? (
          connection === "connecting" && <p class="faint">{t("Connecting…")}</p>
        ) : (
          <DialogScope.Provider value={scopeOf(page, names)}>
            <PageBoundary key={[session?.user, namespace, page.name].join("/")} page={page} names={names} />
          </DialogScope.Provider>
        )}
        {connection === "expired" && <SignInAgain />}
      </main>
    </div>
  );
}

function scopeOf(page: ConsolePage, names: string[]): string {
  const vhost = page.vhost?.(names);
  if (vhost !== undefined) {
    return t("In the virtual host {name}", { name: plainText(vhost || live.defaultVhost) });
  }
  return page.section === "cluster" || page.section === "" ? "" : namespaceScope(live.namespace);
}

/** Keeps the failure of one page from blanking the others. */
function PageBoundary({ page, names }: { page: ConsolePage; names: string[] }) {
  const [failure, retry] = useErrorBoundary(reportError);
  useEffect(() => () => retry(), [names.join("/")]);
  return failure === undefined ? <>{page.render(names)}</> : <p class="banner bad" role="alert">{t("This page failed: {error}", { error: String(failure) })}</p>;
}

/** The sign-in form, above a dialog whose draft must survive it. */
function SignInAgain() {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current!.showModal(), []);
  useEffect(() => onSignInElsewhere(() => void live.resume()), []);
  return (
    <dialog ref={dialog} class="panel dialog stack" closedby="none" aria-label={t("Sign in")}>
      <p>{t("Your session has ended. Sign in again to continue with your unsaved input.")}</p>
      <SignIn />
      <button type="button" onClick={() => live.requireSignIn()}>{t("Discard the input")}</button>
    </dialog>
  );
}

function Sidebar({ page }: { page: ConsolePage }) {
  const { connection, overview, session } = useLive();
  const [theme, setTheme] = useTheme();
  // On a phone, the navigation bar is wider than the screen.
  useEffect(() => {
    document.querySelector("nav [aria-current]")?.scrollIntoView({ block: "nearest", inline: "center" });
  }, [page]);
  return (
    <header class="head">
      <a
        class="skip"
        href="#main"
        onClick={(event) => {
          event.preventDefault();
          document.getElementById("main")?.focus();
        }}
      >
        {t("Skip to content")}
      </a>
      <span class="brand">Mainstay</span>
      {session !== null && <NamespaceSwitcher page={page.name} />}
      {connection !== "signed-out" && (
        <nav aria-label={t("Pages")}>
          {Object.entries(SECTIONS).map(([section, heading]) => (
            <Fragment key={section}>
              {section !== "" && visiblePages().some((each) => each.section === section) && <span class="section">{heading}</span>}
              {visiblePages().filter((each) => each.section === section).map((each) => (
                <a key={each.name} href={linkBack(each.name)} aria-current={each === page ? "page" : undefined}>
                  {each.title}
                </a>
              ))}
            </Fragment>
          ))}
        </nav>
      )}
      <div class="me">
        <span class="state" role="status">
          {connection === "live" && <span class="status ok">{overview?.node}</span>}
          {connection === "lost" && <span class="status bad">{t("connection lost")}</span>}
          {connection === "connecting" && <span class="status off">{t("connecting")}</span>}
        </span>
        <label class="language">
          <span class="unseen">{t("Language")}</span>
          <select value={language} onChange={(event) => chooseLanguage(event.currentTarget.value)}>
            {Object.entries(LANGUAGES).map(([tag, name]) => <option key={tag} value={tag} lang={tag}>{name}</option>)}
          </select>
        </label>
        <label class="theme">
          <span class="unseen">{t("Theme")}</span>
          <select value={theme} onChange={(event) => setTheme(event.currentTarget.value as Theme)}>
            <option value="system">{t("System")}</option>
            <option value="light">{t("Light")}</option>
            <option value="dark">{t("Dark")}</option>
          </select>
        </label>
        {session !== null && session.user !== "" && (
          <span class="who" title={fromNode(session.role.toLowerCase())}>
            <span class="unseen">{t("Signed in as")}</span> {session.user} <span class="unseen">{fromNode(session.role.toLowerCase())}</span>
          </span>
        )}
        {live.needsUser && !page.needsUser && <a href={link("queues")}>{t("Sign in")}</a>}
        {session?.session && (
          <button type="button" onClick={() => void live.signOut()}>
            {t("Sign out")}
          </button>
        )}
      </div>
    </header>
  );
}
