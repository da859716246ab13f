import { expect, onTestFinished, test } from "vitest";
import { openExampleCluster } from "../../tests/examples/example-cluster.ts";
import { need } from "../../tests/support/needs.ts";

test("the README's model trains on two machines, and resumes from its checkpoint after a preemption", async (context) => {
  need(context, "netns", "zookeeper", "ufw", "torch");
  const { type, commands, agents, close } = await openExampleCluster("pytorch");
  onTestFinished(close);
  const poll = (lines: string) => expect.poll(() => type(lines), { interval: 3_000, timeout: 300_000 });
  await type(commands[0]);
  await poll("mesolite logs $(cat job) --rank 0").toContain("starting at step 0 on 2 ranks");
  expect(new Set(JSON.parse(await type("mesolite ps $(cat job) --json")).map(({ host }) => host)).size).toBe(2);

  await agents[0].run("mesolite team set data --guarantee none; mesolite team add shop --guarantee cpus=12");
  await agents[0].run("mesolite run --group /shop --ranks 3 --cpus 4 -- true", 300_000);
  expect(await type("mesolite job $(cat job)")).toContain("Preempted");
  await agents[0].run("mesolite team set shop --guarantee none");
  await poll("mesolite job $(cat job)").toMatch(/succeeded|failed/);
  expect(await type(commands[1])).toMatch(/starting at step [1-9]\d* on 2 ranks\nfinished 600 steps with loss 0\.0/);
  expect(await type(`/usr/bin/python3 -c "import torch; print(torch.load('model/checkpoint.pt')['step'])"`)).toBe("600\n");
});
