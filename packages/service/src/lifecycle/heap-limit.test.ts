import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { heapLimitMiB } from "./heap-limit.ts";

const bin = fileURLToPath(new URL("../../../../bin", import.meta.url));

test.each([
  [3.5, undefined],
  [4, 3_072],
  [64.5, 49_152],
])("with %s GiB of memory, the limit is %s", (memoryGiB, limit) => {
  expect(heapLimitMiB(memoryGiB * 2 ** 30)).toBe(limit);
});

test.each([
  ["mesos-master", "--version", true],
  ["marathon", "--version", true],
  ["mesolite-dns", "--version", true],
  ["mesolite-proxy", "--version", true],
  ["mesos-init-wrapper", "master", true],
  ["mesos-init-wrapper", "slave", false],
  ["mesos-agent", "--version", false],
])("%s %s raises the limit: %s, unless the operator sets one", (name, argument, isRaised) => {
  const print = `--import=data:text/javascript,console.log(process.execArgv.join());process.exit()`;
  const optionsWith = (own) =>
    execFileSync(`${bin}/${name}`, [argument], { env: { ...process.env, NODE_OPTIONS: `${print} ${own}` }, encoding: "utf8" });
  expect(optionsWith("")).toBe(isRaised ? "--max-old-space-size-percentage=75\n" : "\n");
  expect(optionsWith("--max-old-space-size=1024")).toBe("\n");
});
