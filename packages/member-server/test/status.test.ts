import { expect, test } from "vitest";
import { withFakeZooKeeper } from "./test-cluster.ts";

test("the status names a machine whose agent the master has lost, but not one whose agent is deactivated", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const agentWarnings = async (agent: object, missing: readonly object[]) => {
    const slaves = [{ id: "agent-of-a", attributes: { machine: "a" }, ...agent }];
    cluster.override = ({ url }) => (url?.startsWith("/slaves") ? { slaves, missing_agents: missing } : undefined);
    return (await a.client().status()).warnings.filter(({ code }) => code === "agentLost");
  };
  expect(await agentWarnings({ active: false, deactivated: true }, [])).toEqual([]);
  expect(await agentWarnings({ active: true }, [{ id: "agent-of-a", missing_since: Date.now() / 1_000 }])).toMatchObject([
    { machine: "a", text: expect.stringContaining(`port ${cluster.ports.agent}`) },
  ]);
});
