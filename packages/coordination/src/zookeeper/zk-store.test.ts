import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Put, Store } from "../ports.ts";
import { ZkElection } from "./zk-election.ts";
import { ZkSessions } from "./zk-sessions.ts";
import { openZkStore } from "./zk-store.ts";

const root = "/marathon/state";
const put = (key: string): Put => ({ key, value: new TextEncoder().encode(key) });

async function startServer(): Promise<FakeZooKeeper> {
  const server = await FakeZooKeeper.start();
  onTestFinished(() => server.stop());
  return server;
}

/** Leads for one term. Fails if the lease was lost during it. @param login `user:password@`, or empty */
async function lead(
  server: FakeZooKeeper,
  login: string,
  work: (store: Store, loaded: number) => Promise<void> | void = () => {},
): Promise<void> {
  const sessions = new ZkSessions({ address: `zk://${login}${server.connectString}/marathon`, log: () => {} });
  try {
    const election = new ZkElection({ sessions, group: "/marathon/leader", label: "member_" });
    await election.contend(new Uint8Array(), () => {});
    await vi.waitFor(() => expect(election.mayAct()).toBe(true));
    const store = await openZkStore({ sessions, root, fence: () => election.electionNode() });
    await work(store, (await store.load()).size);
    expect(election.mayAct()).toBe(true);
  } finally {
    await sessions.close();
  }
}

test("a large state and a burst of commits never queue more than a second of work at a slow server", async () => {
  const server = await startServer();
  const puts = Array.from({ length: 1_500 }, (_, i) => put(`key-${i}`));
  await lead(server, "", (store) => store.commit(puts.slice(0, 400)));
  server.frameDelayMs = 4;
  await lead(server, "", async (store, loaded) => {
    expect(loaded).toBe(400);
    await Promise.all(puts.map((one) => store.commit([one])));
  });
  expect(server.maxBacklog * server.frameDelayMs).toBeLessThan(1_000);
});
