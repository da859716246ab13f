import { existsSync } from "node:fs";
import { must, parseRange } from "@mesolite/base";
import { toolEnv } from "@mesolite/host-network";
import { expect, onTestFinished, test } from "vitest";
import { tempDir } from "../test/test-server.ts";
import { publishResolver } from "./resolver/resolver-files.ts";
import { claimUpNetwork, removeUpNetwork, upResolverDir } from "./up-network.ts";

// Only root claims a range on the machine.
const testAsRoot = test.skipIf(process.getuid?.() !== 0);

function hideNetworkTools(): void {
  const { PATH } = toolEnv;
  toolEnv.PATH = tempDir();
  onTestFinished(() => void (toolEnv.PATH = PATH));
}

testAsRoot("down succeeds on a machine without iproute2", async () => {
  const dir = tempDir();
  hideNetworkTools();
  const network = await claimUpNetwork(dir, () => true);
  await network.release();
  expect(network.notes).toEqual([expect.stringContaining("install iproute2")]);
  expect(await removeUpNetwork(dir)).toMatchObject({ ok: true });
});

testAsRoot("a cluster that cannot claim a range removes its resolver from before a reboot", async () => {
  const dir = tempDir();
  publishResolver(upResolverDir(dir), must(parseRange("198.19.4.0/22"), "the range"));
  hideNetworkTools();
  await (await claimUpNetwork(dir, () => true)).release();
  expect(existsSync(`${upResolverDir(dir)}/resolv.conf`)).toBe(false);
});
