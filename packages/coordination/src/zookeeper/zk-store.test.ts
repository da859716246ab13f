import { randomBytes } from "node:crypto";
import { creatorAcl, digestAcl, openAcl, readAcl, ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Put, Store } from "../interfaces.ts";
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

test("a large store is read in batches, or node by node if the server rejects them", async () => {
  const server = await startServer();
  const puts = Array.from({ length: 5_000 }, (_, i) => put(`key-${i}`));
  await lead(server, "", (store) => store.commit(puts));
  // A server older than 3.6 closes the connection.
  for (const fault of [undefined, "requestLost"] as const) {
    let singleReads = 0;
    server.onRequest = ({ kind }) => {
      if (kind === "getData") singleReads++;
      return kind === "multiRead" ? fault : undefined;
    };
    await lead(server, "", (_, loaded) => expect(loaded).toBe(puts.length));
    expect(singleReads > puts.length / 5).toBe(fault !== undefined);
  }
});

describe("with a password", () => {
  const login = "marathon:sesame@";
  /** This value is split across several nodes, and its commit needs an intent. */
  const large: Put = { key: "large", value: randomBytes(1_000_000) };
  const nodesBelow = (server: FakeZooKeeper, path: string): string[] => [
    path,
    ...server.tree.childrenOf(path).flatMap((name) => nodesBelow(server, `${path}/${name}`)),
  ];
  const publicNodes = (server: FakeZooKeeper): string[] =>
    nodesBelow(server, root).filter((path) => server.tree.get(path)?.acl.some(({ scheme }) => scheme === "world"));

  test("the state is private, and the election stays readable", async () => {
    const server = await startServer();
    await lead(server, login, (store) => store.commit([put("app"), large]));
    expect(publicNodes(server)).toEqual([]);
    for (const path of ["/marathon", "/marathon/leader"]) expect(server.tree.get(path)?.acl).toEqual([...creatorAcl, ...readAcl]);
  });

  test("nodes that an earlier release left readable become private, and keep the entries that an operator added", async () => {
    const server = await startServer();
    await lead(server, login, (store) => store.commit([put("app"), large]));
    const backup = digestAcl("backup", "secret", 1);
    for (const path of nodesBelow(server, root).slice(1)) server.tree.setAcl(path, [...creatorAcl, ...readAcl, backup], -1);
    await lead(server, login, (_, loaded) => expect(loaded).toBe(2));
    for (const path of nodesBelow(server, root).slice(1)) expect(server.tree.get(path)?.acl).toEqual([...creatorAcl, backup]);
  });

  test("nodes written without a password become private, even if that happened between two terms with a password", async () => {
    const server = await startServer();
    for (const key of ["first", "second"]) {
      await lead(server, "", (store) => store.commit([put(key)]));
      expect(publicNodes(server)).not.toEqual([]);
      await lead(server, login);
      expect(publicNodes(server)).toEqual([]);
    }
    expect(server.tree.get(root)?.acl).toEqual(creatorAcl);
  });

  test("a migration that is interrupted is completed in the next term, and then not repeated", async () => {
    const server = await startServer();
    await lead(server, "", (store) => store.commit([put("app")]));
    let changes = 0;
    server.onRequest = ({ kind }) => (kind === "setAcl" && ++changes === 100 ? "serverError" : undefined);
    await expect(lead(server, login)).rejects.toMatchObject({ fault: "unavailable" });
    await lead(server, login);
    expect(publicNodes(server)).toEqual([]);
    let aclReads = 0;
    server.onRequest = ({ kind }) => void (kind === "getAcl" && aclReads++);
    await lead(server, login);
    expect(aclReads).toBeLessThan(3);
  });

  test("the original Marathon's nodes, and the root that they share, keep their ACLs", async () => {
    const server = await startServer();
    const original = new ZooKeeper(`zk://${server.connectString}`);
    await original.ensurePath(`${root}/apps`, { acl: openAcl });
    await original.close();
    await lead(server, login, (store) => store.commit([put("app")]));
    expect(publicNodes(server)).toEqual([root, `${root}/apps`]);
  });
});
