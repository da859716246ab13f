import { expect, onTestFinished, test } from "vitest";
import { reachesOverLink } from "@mesolite/service";
import { freePorts } from "../../../../tests/support/scratch.ts";
import { LinkProbe } from "./link-probe.ts";

async function open(count: number) {
  const [port = 0] = await freePorts(1);
  const ends = Array.from({ length: count }, (_, n) => ({ name: `m${n}`, address: `127.${90 + (n >> 8)}.${n & 255}.1`, port }));
  const start = async (name: string, ticks: number): Promise<LinkProbe> => {
    const probe = new LinkProbe();
    onTestFinished(() => probe.close());
    probe.follow(name, ends);
    for (let i = 0; i < ticks; i++) await probe.tick();
    return probe;
  };
  return { port, ends, start };
}

test("a silent machine is unreachable until it responds or is removed", async () => {
  const { ends, start } = await open(3);
  const probe = await start("m0", 10);
  expect(probe.result()).toEqual({ isTested: false, unreachable: [] });
  for (let i = 0; i < 10; i++) await probe.tick();
  expect(probe.result()).toEqual({ isTested: true, unreachable: ["m1", "m2"] });
  await start("m1", 1);
  await probe.tick();
  await expect.poll(() => probe.result().unreachable).toEqual(["m2"]);
  probe.follow("m0", ends.slice(0, 2));
  expect(probe.result()).toEqual({ isTested: true, unreachable: [] });
});

test("a machine that is cut off from a large cluster moves on through the others, and reports only some", async () => {
  const { unreachable } = (await (await open(1_500)).start("m700", 100)).result();
  expect(unreachable).toContain("m820");
  expect(unreachable.length).toBeLessThanOrEqual(64);
});

test("the echo answers other daemons of the cluster's machines, and no other address", async () => {
  const { port, start } = await open(2);
  await start("m0", 1);
  const target = { subnet: "127.90.0.0/24", port: port - 1 };
  expect(await reachesOverLink({ subnet: "127.90.1.0/24" }, target, 5_000)).toBe(true);
  expect(await reachesOverLink({ subnet: "127.90.2.0/24" }, target, 100)).toBe(false);
});
