import { useEffect, useReducer } from "preact/hooks";
import { api, ApiError, type Change, type Event, type History, type Instance, type Overview, type Protection, type Session } from "./api";
import { selectNamespace } from "./api/call";
import { hasDraft, releaseDraft } from "./draft";
import { requestedNamespace, setLinkedNamespace } from "./hash-router";

type MaybeNumber = number | null;

/** The node's metrics at one time. Unknown values are null, as is `syncMs` if there was no sync. */
export interface Sample {
  atMs: number;
  heartbeatsPerS: MaybeNumber;
  changesPerS: MaybeNumber;
  bytesPerS: MaybeNumber;
  syncMs: MaybeNumber;
  memoryBytes: MaybeNumber;
  instances: MaybeNumber;
  ready: MaybeNumber;
  unacked: MaybeNumber;
  publishedPerS: MaybeNumber;
  deliveredPerS: MaybeNumber;
}

/** `receivedMs` uses the browser's clock, which may differ from the node's. */
export type ReceivedChange = Change & { receivedMs: number };

/** It is `expired` if the session has ended while the page has a draft, which stays until the user signs in again. */
export type Connection = "connecting" | "live" | "lost" | "expired" | "signed-out";

const POLL_INTERVAL_MS = 1_000;
const HISTORY = 300;
const HISTORY_MS = HISTORY * POLL_INTERVAL_MS;
const DAY_MS = 86_400_000;
const SHORT_STEP_MS = 5_000;
const LONG_STEP_MS = 60_000;
const EVENTS_INTERVAL_MS = 10_000;
const EVENTS_KEPT = 500;
const CHANGES_KEPT = 100;
const FRESH_MS = 2_500;
const REOPEN_MS = 2_000;

/**
 * The console's shared connection to the node.
 *
 * Metrics are polled once a second, and registry changes arrive as server-sent events. A browser
 * reopens an event stream after a broken connection but not after an error response, so this class
 * reopens it. Pages reload their data when `epoch` increases, which covers missed events.
 */
export class Live {
  connection: Connection = "connecting";
  lastSeenMs = 0;
  overview: Overview | null = null;
  protection: Protection | null = null;
  history: Sample[] = [];
  /** The node's events of the last day, newest first. */
  events: Event[] = [];
  /** Newest first. */
  changes: ReceivedChange[] = [];
  /** Increases whenever data may have changed, including after missed events. */
  epoch = 0;
  /** Refreshed by each successful poll. */
  session: Session | null = null;

  /** The selected namespace. */
  namespace = "default";
  /** The namespaces of the registry. */
  namespaces: string[] = [];

  private readonly listeners = new Set<() => void>();
  private stream: EventSource | null = null;
  private eventsAtMs = 0;
  private timer = 0;
  /** The number of the latest poll. The response to an earlier one may be for a previous user. */
  private polls = 0;
  /** The user who selected `namespace`. */
  private selectedBy: string | null = null;

  start() {
    // A page in the back/forward cache would hold one of the browser's six connections. The next
    // poll reopens the stream.
    addEventListener("pagehide", () => this.closeEvents());
    void this.poll();
  }

  subscribe(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  async signIn(user: string, password: string) {
    this.session = await api.signIn(user, password);
    await this.resume();
  }

  /** Continues after the user has signed in. */
  async resume() {
    this.connection = "connecting";
    await this.poll();
  }

  async signOut() {
    await api.signOut();
    this.requireSignIn();
    // No sign-in form is needed if the node has no users left, or the browser has its own
    // credentials.
    void this.poll();
  }

  /** Selects the namespace that the URL names, if the user may access it. Otherwise the selection stays. */
  followUrl() {
    if (this.session === null) {
      return;
    }
    const { user, home, namespaces: bound } = this.session;
    const candidates = [requestedNamespace(), this.selectedBy === user ? this.namespace : ""];
    const namespace = candidates.find((each) => each !== "" && (bound.length === 0 || bound.includes(each))) ?? this.home;
    this.selectedBy = user;
    selectNamespace(namespace === home ? "" : namespace);
    setLinkedNamespace(namespace);
    this.choose(namespace);
  }

  /** Selects another namespace and discards the changes received for the previous one. */
  private choose(namespace: string) {
    if (namespace === this.namespace) {
      return;
    }
    this.namespace = namespace;
    this.changes = [];
    this.epoch++;
    this.closeEvents();
    if (this.connection === "live") {
      this.openEvents();
    }
    this.notify();
  }

  /** The namespace to show if the URL names none. */
  get home(): string {
    const bound = this.session?.namespaces ?? [];
    const home = this.session?.home ?? "default";
    return bound.length === 0 || bound.includes(home) ? home : bound[0]!;
  }

  /** The virtual host to show if the URL names none. A team's has the name of its namespace. */
  get defaultVhost(): string {
    return this.namespace === "default" ? "/" : this.namespace;
  }

  get isAdmin(): boolean {
    return this.session?.role === "ADMIN";
  }

  /**
   * Whether the user may change resources other than users. This only controls which actions are
   * shown; the node enforces permissions.
   */
  get canWrite(): boolean {
    return this.session?.role === "ADMIN" || this.session?.role === "OPERATOR";
  }

  /** Whether the user is restricted to some namespaces. */
  get isBound(): boolean {
    return (this.session?.namespaces.length ?? 0) > 0;
  }

  /** Whether the user may see only status and metrics. */
  get isMonitor(): boolean {
    return this.session?.role === "MONITOR";
  }

  /** Whether messaging requires authentication and no user is signed in. */
  get needsUser(): boolean {
    return this.session !== null && this.session.users && this.session.user === "";
  }

  /** Whether the instance changed recently. */
  justChanged(instance: Instance): boolean {
    return this.changes.some(
      (change) =>
        isFresh(change) &&
        change.instance.instanceId === instance.instanceId &&
        change.instance.service === instance.service,
    );
  }

  private async poll() {
    clearTimeout(this.timer);
    const number = ++this.polls;
    try {
      const [session, overview, protection, namespaces] = await Promise.all([
        // Checked on every poll, because the node may end the session or start to require one.
        api.session(),
        api.overview(),
        api.protection(),
        api.namespaces(),
      ]);
      if (number !== this.polls) {
        return;
      }
      this.session = session;
      this.namespaces = namespaces.map((each) => each.namespace);
      this.followUrl();
      this.update(overview, protection);
    } catch (failure) {
      if (number !== this.polls) {
        return;
      }
      if (failure instanceof ApiError && failure.status === 401) {
        if (hasDraft()) {
          this.connection = "expired";
          this.notify();
        } else {
          this.requireSignIn();
        }
        return;
      }
      this.connection = "lost";
    }
    this.notify();
    this.timer = setTimeout(() => void this.poll(), POLL_INTERVAL_MS);
  }

  private update(overview: Overview, protection: Protection) {
    const before = this.overview;
    const restarted = before !== null && overview.uptimeMs < before.uptimeMs;
    const now = Date.now();
    if (before !== null && !restarted) {
      const fresh = sample(before, overview, now);
      this.history = [...this.history.filter((each) => each.atMs > now - HISTORY_MS), fresh];
    }
    if (this.connection !== "live") {
      this.epoch++;
      void this.backfillHistory();
    } else if (now - this.eventsAtMs > EVENTS_INTERVAL_MS) {
      void this.fetchEvents(2 * LONG_STEP_MS);
    }
    this.overview = overview;
    this.protection = protection;
    this.lastSeenMs = now;
    this.connection = "live";
    if (this.stream === null) {
      this.openEvents();
    }
  }

  /** Backfills the history from the node for the time when the console was not polling. */
  private async backfillHistory() {
    try {
      const firstMs = this.history[0]?.atMs ?? Infinity;
      const lastMs = this.history.at(-1)?.atMs ?? 0;
      const earlier = samples(await api.history(HISTORY_MS, SHORT_STEP_MS))
        .filter((each) => each.atMs < firstMs || each.atMs > lastMs);
      this.history = [...this.history, ...earlier].sort((a, b) => a.atMs - b.atMs);
      await this.fetchEvents(DAY_MS);
    } catch {
      // The charts then start now. `poll` reports a lost connection.
    }
  }

  private async fetchEvents(lastMs: number) {
    this.eventsAtMs = Date.now();
    try {
      const { events } = await api.history(lastMs, LONG_STEP_MS);
      const known = new Set(this.events.map((each) => each.atMs + each.text));
      const fresh = events.reverse().filter((each) => !known.has(each.atMs + each.text));
      this.events = [...fresh, ...this.events].slice(0, EVENTS_KEPT);
      this.notify();
    } catch {
      // A later poll retries.
    }
  }

  requireSignIn() {
    releaseDraft();
    clearTimeout(this.timer);
    this.closeEvents();
    this.connection = "signed-out";
    this.session = null;
    this.namespaces = [];
    this.overview = null;
    this.protection = null;
    this.history = [];
    this.events = [];
    this.changes = [];
    this.notify();
  }

  private openEvents() {
    if (this.isMonitor) {
      return;
    }
    const events = api.events(this.namespace);
    this.stream = events;
    const invalidate = () => {
      this.epoch++;
      this.notify();
    };
    events.addEventListener("open", invalidate);
    events.addEventListener("reset", invalidate);
    events.addEventListener("change", (event) => {
      const change = { ...(JSON.parse(event.data) as Change), receivedMs: Date.now() };
      this.changes = [change, ...this.changes].slice(0, CHANGES_KEPT);
      this.epoch++;
      this.notify();
    });
    events.addEventListener("error", () => {
      if (events.readyState === EventSource.CLOSED && this.stream === events) {
        // The next successful poll reopens the stream.
        setTimeout(() => this.stream === events && this.closeEvents(), REOPEN_MS);
      }
    });
  }

  private closeEvents() {
    this.stream?.close();
    this.stream = null;
  }

  private notify() {
    this.listeners.forEach((listener) => listener());
  }
}

export function isFresh(change: ReceivedChange): boolean {
  return Date.now() - change.receivedMs < FRESH_MS;
}

/** Computes rates with the node's clock, so that a late response causes no spike. */
function sample(before: Overview, after: Overview, atMs: number): Sample {
  const seconds = Math.max(0.001, (after.uptimeMs - before.uptimeMs) / 1000);
  const syncs = after.journal.syncs - before.journal.syncs;
  const syncNanos = after.journal.syncNanos - before.journal.syncNanos;
  return {
    atMs,
    heartbeatsPerS: (after.registry.beats - before.registry.beats) / seconds,
    changesPerS: (after.registry.changes - before.registry.changes) / seconds,
    bytesPerS: (after.journal.end - before.journal.end) / seconds,
    syncMs: syncs > 0 ? syncNanos / syncs / 1e6 : null,
    memoryBytes: after.memory.neededBytes,
    instances: after.registry.instances,
    ready: after.messaging.ready,
    unacked: after.messaging.unacked,
    publishedPerS: (after.messaging.published - before.messaging.published) / seconds,
    deliveredPerS: (after.messaging.delivered - before.messaging.delivered) / seconds,
  };
}

/** Converts the node's history to samples on the browser's clock, which the charts use. */
export function samples({ nowMs, stepMs, atMs, series }: History): Sample[] {
  const aheadMs = Date.now() - nowMs;
  return atMs.map((beganMs, at) => {
    const of = (name: string) => series[name]?.[at] ?? null;
    return {
      atMs: beganMs + stepMs + aheadMs,
      heartbeatsPerS: of("beatsPerSecond"),
      changesPerS: of("registryChangesPerSecond"),
      bytesPerS: of("journalBytesPerSecond"),
      syncMs: of("syncMs"),
      memoryBytes: of("memoryUsedBytes"),
      instances: of("instances"),
      ready: of("ready"),
      unacked: of("unacked"),
      publishedPerS: of("enqueuedPerSecond"),
      deliveredPerS: of("deliveredPerSecond"),
    };
  });
}

export const live = new Live();

/** Re-renders the component whenever the live state changes. */
export function useLive(): Live {
  const [, rerender] = useReducer<number, void>((n) => n + 1, 0);
  useEffect(() => {
    const unsubscribe = live.subscribe(() => rerender());
    // Effects run after the first paint, so an earlier notification had no listener. The need to
    // sign in is notified only once and must not be missed.
    rerender();
    return unsubscribe;
  }, []);
  return live;
}
