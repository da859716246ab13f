import { openZkStore, ZkElection, ZkSessions } from "@mesolite/coordination";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import { placeFence, readElection, removeFence } from "./fence.ts";

test("a fence stops the leader's writes and keeps a standby from leading, until it is removed", async () => {
  const server = await FakeZooKeeper.start();
  onTestFinished(() => server.stop());
  const address = `zk://ann:sesame@${server.connectString}/mesos`;
  const contend = async (name: string) => {
    const sessions = new ZkSessions({ address, log: () => {} });
    onTestFinished(() => sessions.close());
    const election = new ZkElection({ sessions, label: "json.info_" });
    await election.contend(Buffer.from(name), () => {});
    return { sessions, election };
  };
  const [leader, standby] = [await contend("leader"), await contend("standby")];
  await vi.waitFor(() => expect(leader.election.mayAct()).toBe(true));
  // This leader never notices that it has lost its node.
  const node = leader.election.electionNode();
  const store = await openZkStore({ sessions: leader.sessions, root: "/mesos/registry", fence: () => node });
  await store.load();

  for (const data of ["a", "a", "b"]) expect(await placeFence({ address }, data)).toBe("a");
  await expect(store.commit([{ key: "late", value: Buffer.from("1") }])).rejects.toMatchObject({ fault: "fenced" });
  await expect.poll(() => readElection({ address })).toEqual({ fence: "a", candidates: ["standby"] });
  expect([leader.election.mayAct(), standby.election.mayAct()]).toEqual([false, false]);

  await removeFence({ address });
  await removeFence({ address });
  await vi.waitFor(() => expect(standby.election.mayAct()).toBe(true));
});
