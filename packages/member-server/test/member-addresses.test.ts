import { rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { withFakeZooKeeper } from "./test-cluster.ts";

test("an agent machine lists the members, also if an earlier release has stored its view", async () => {
  const { cluster, a } = await withFakeZooKeeper();
  const b = await cluster.add("b", "agent", a);
  // This is the last change of the state. A later one would deliver the addresses in any case.
  await expect.poll(() => a.state.machines.every(({ agentId }) => agentId)).toBe(true);
  await expect.poll(() => a.state.revision - JSON.parse(b.read("view")).revision).toBe(0);
  await b.stop();
  writeFileSync(b.layout.view, JSON.stringify({ ...JSON.parse(b.read("view")), addresses: undefined }));
  rmSync(b.layout.members);
  await b.start();
  await expect.poll(() => b.read("members")).toBe(`${a.options.ip}\n${b.options.ip}\n`);
  expect(b.read("daemonPorts").split(",")).toContain(String(cluster.ports.agent));
  await a.client().removeMachine("b", { force: true });
  await expect.poll(() => a.read("members")).toBe(`${a.options.ip}\n`);
});
