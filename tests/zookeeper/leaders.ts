// An ensemble of three real servers that the tests of one file share, and helpers that elect leaders on it.
import { afterAll, afterEach, beforeEach } from "vitest";
import { openZkStore, type Store, ZkElection, ZkSessions } from "@mesolite/coordination";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { type Ensemble, startEnsemble } from "./ensemble.ts";
import { type Relay, startRelay } from "./relay.ts";

export const sessionTimeoutMs = 3000;
/** For tests that are not about expiry: a busy machine can stall a process for longer than the lease of the short session. */
export const stableSessionTimeoutMs = 60_000;
export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (data: Uint8Array | undefined): string | undefined => data && new TextDecoder().decode(data);

/** Set before each test. */
export let ensemble: Ensemble;
let groups = 0;
/** Run after each test, in reverse order. */
export const cleanups: (() => Promise<unknown> | void)[] = [];
/** The log lines of the current test's sessions. */
export const logged: string[] = [];

/** Call this once per test file. It starts the servers before the first test and cleans up after each test. */
export function useEnsemble(): void {
  let own: Ensemble | undefined;
  beforeEach(async (context) => {
    need(context, "zookeeper");
    ensemble = own ??= await startEnsemble(3, {
      properties: { "zookeeper.enforceQuota": "true" },
      maxSessionTimeoutMs: stableSessionTimeoutMs,
    });
    logged.length = 0;
  });

  afterEach(async () => {
    for (const clean of cleanups.splice(0).reverse()) await clean();
  });

  afterAll(async () => {
    await own?.stop();
  });
}

/** A path that no other test uses. */
export const newGroup = (): string => `/group${++groups}`;

export interface LeaderOptions {
  readonly servers?: string;
  readonly credentials?: string;
  readonly data?: string;
  readonly timeoutMs?: number;
}

export function sessionsOf(path: string, options: LeaderOptions = {}): ZkSessions {
  const { servers = ensemble.connectString, credentials, timeoutMs = sessionTimeoutMs } = options;
  const address = `zk://${credentials === undefined ? "" : `${credentials}@`}${servers}${path}`;
  const sessions = new ZkSessions({ address, sessionTimeoutMs: timeoutMs, log: (message) => void logged.push(message) });
  cleanups.push(() => sessions.close());
  return sessions;
}

/** An election candidate, with a function that opens its store. */
export interface Leader {
  readonly sessions: ZkSessions;
  readonly election: ZkElection;
  readonly changes: boolean[];
  open(): Promise<Store>;
}

export async function candidate(path: string, options: LeaderOptions = {}): Promise<Leader> {
  const sessions = sessionsOf(path, options);
  const election = new ZkElection({ sessions, label: "json.info_" });
  const changes: boolean[] = [];
  await election.contend(bytes(options.data ?? "me"), (leading) => void changes.push(leading));
  const open = (): Promise<Store> => openZkStore({ sessions, root: `${path}/registry`, fence: () => election.electionNode() });
  return { sessions, election, changes, open };
}

export async function leader(path: string, options: LeaderOptions = {}): Promise<Leader> {
  const made = await candidate(path, options);
  await eventually("the candidate leads", () => made.changes.includes(true));
  return made;
}

export async function relayed(): Promise<{ servers: string; relays: readonly Relay[]; cut(): void; mute(): void; heal(): void }> {
  const relays = await Promise.all(ensemble.servers.map(({ port }) => startRelay(port)));
  cleanups.push(() => Promise.all(relays.map((relay) => relay.close())));
  return {
    servers: relays.map(({ port }) => `127.0.0.1:${port}`).join(","),
    relays,
    cut: () => relays.forEach((relay) => relay.cut()),
    mute: () => relays.forEach((relay) => relay.mute()),
    heal: () => relays.forEach((relay) => relay.heal()),
  };
}

export async function contentsOf(store: Store): Promise<Map<string, string | undefined>> {
  return new Map([...(await store.load())].map(([key, value]) => [key, text(value)]));
}
