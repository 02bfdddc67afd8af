import { useEffect } from "preact/hooks";
import { linkBack, useHashLocation } from "./hash-router";
import { Administration } from "./administration";
import { Connection, Connections } from "./connections";
import { Coordination } from "./coordination";
import { Exchange, Exchanges } from "./exchanges";
import { live, useLive } from "./live";
import { ConnectionLost } from "./banners";
import { NamespaceScope } from "./namespace-scope";
import { Nodes } from "./nodes";
import { Overview } from "./overview";
import { Queue } from "./queue";
import { Queues } from "./queues";
import { Registry } from "./registry";
import { Routes } from "./routes";
import { SignIn } from "./signin";
import { Transactions } from "./transactions";
import { useTheme, type Theme } from "./theme";
import { Topics } from "./topics";

const TITLES = {
  overview: "Overview",
  registry: "Registry",
  queues: "Queues",
  exchanges: "Exchanges",
  topics: "Topics",
  connections: "Connections",
  nodes: "Nodes",
  coordination: "Coordination",
  routes: "Routes",
  transactions: "Transactions",
  admin: "Administration",
};

type Name = keyof typeof TITLES;

const MESSAGING_PAGES: Name[] = ["queues", "exchanges", "topics", "connections", "admin"];

const NAMESPACED_PAGES: Name[] = ["topics", "coordination", "routes", "transactions"];

function isPage(name: string | undefined): name is Name {
  return name !== undefined && Object.hasOwn(TITLES, name);
}

export function App() {
  const { connection, overview } = useLive();
  const { names: path } = useHashLocation();
  const page: Name = isPage(path[0]) ? path[0] : "overview";
  useEffect(() => {
    document.title = `${TITLES[page]} · ${overview?.node ?? "Mainstay"}`;
  }, [page, overview?.node]);
  return (
    <>
      <Header page={page} />
      <main id="main" tabIndex={-1}>
        <ConnectionLost live={live} />
        {connection === "signed-out" || (live.needsUser && MESSAGING_PAGES.includes(page)) ? (
          <SignIn />
        ) : overview === null ? (
          connection === "connecting" && <p class="faint">Connecting…</p>
        ) : NAMESPACED_PAGES.includes(page) ? (
          <NamespaceScope page={page}>
            <Content page={page} names={path.slice(1)} />
          </NamespaceScope>
        ) : (
          <Content page={page} names={path.slice(1)} />
        )}
      </main>
    </>
  );
}

/** @param names the URL's path segments after the page */
function Content({ page, names }: { page: Name; names: string[] }) {
  const [first, second] = names;
  const vhost = first || live.defaultVhost;
  switch (page) {
    case "overview":
      return <Overview />;
    case "registry":
      return <Registry selected={first || null} />;
    case "coordination":
      return <Coordination names={names} />;
    case "admin":
      return <Administration names={names} />;
    case "queues":
      return second ? <Queue key={vhost + "/" + second} vhost={vhost} name={second} /> : <Queues key={vhost} vhost={vhost} />;
    case "exchanges":
      return second ? (
        <Exchange key={vhost + "/" + second} vhost={vhost} name={second} />
      ) : (
        <Exchanges key={vhost} vhost={vhost} />
      );
    case "topics":
      return <Topics names={names} />;
    case "nodes":
      return <Nodes />;
    case "routes":
      return <Routes />;
    case "transactions":
      return <Transactions gid={first ?? ""} />;
    case "connections":
      return first ? <Connection key={first} id={first} /> : <Connections />;
  }
}

function Header({ page }: { page: Name }) {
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
        Skip to content
      </a>
      <span class="brand">Mainstay</span>
      {connection !== "signed-out" && (
        <nav aria-label="Pages">
          {Object.entries(TITLES).map(([name, title]) => (
            <a key={name} href={linkBack(name)} aria-current={page === name ? "page" : undefined}>
              {title}
            </a>
          ))}
        </nav>
      )}
      <div class="me">
        <span class="state" role="status">
          {connection === "live" && <span class="status ok">{overview?.node}</span>}
          {connection === "lost" && <span class="status bad">connection lost</span>}
          {connection === "connecting" && <span class="status off">connecting</span>}
        </span>
        <label class="theme">
          <span class="unseen">Theme</span>
          <select value={theme} onChange={(event) => setTheme(event.currentTarget.value as Theme)}>
            <option value="system">System</option>
            <option value="light">Light</option>
            <option value="dark">Dark</option>
          </select>
        </label>
        {session !== null && session.user !== "" && (
          <span class="who" title={session.role.toLowerCase()}>
            <span class="unseen">Signed in as</span> {session.user} <span class="unseen">{session.role.toLowerCase()}</span>
          </span>
        )}
        {live.needsUser && !MESSAGING_PAGES.includes(page) && <a href="#/queues">Sign in</a>}
        {session?.session && (
          <button type="button" onClick={() => void live.signOut()}>
            Sign out
          </button>
        )}
      </div>
    </header>
  );
}
