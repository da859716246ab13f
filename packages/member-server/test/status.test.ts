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

test("a master forwards a container check to the machine", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  const check = (name: string) => a.client().call("POST /machines/{name}/container-check", { params: { name } });
  expect(await check("b")).toMatchObject({ outcome: "skipped", text: expect.stringContaining("no Docker Engine") });
  await b.stop();
  expect(await check("b")).toMatchObject({ outcome: "skipped", text: "the machine does not respond" });
  await expect(check("c")).rejects.toMatchObject({ code: "machineNotFound" });
});
