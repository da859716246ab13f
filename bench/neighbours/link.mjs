// A 100 Mbit/s link between two network namespaces, which tasks can saturate without affecting the host's network.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { root } from "../../scripts/prepare.mjs";

export const linkMbits = 100;
export const traffic = join(root, "tests/network/traffic.mjs");
export const farAddress = "10.77.0.2";

/** Returns the reason why the link cannot be created, or undefined if it can. */
export function whyNoLink() {
  try {
    for (const [tool, ...flags] of [
      ["ip", "netns"],
      ["tc", "-V"],
      ["nft", "-v"],
    ])
      execFileSync(tool, flags, { stdio: "ignore" });
    return undefined;
  } catch (error) {
    return `a link needs iproute2 and nftables (${error.message})`;
  }
}

/**
 * Runs a Node program at one end of the link while the other end sends and receives at full speed.
 * @returns the program's output
 */
export async function onLink(name, program, args) {
  const [near, far] = [`${name}-near`, `${name}-far`];
  const ip = (...words) => execFileSync("ip", words);
  let server;
  try {
    for (const end of [near, far]) ip("netns", "add", end);
    ip("-n", near, "link", "add", "e0", "type", "veth", "peer", "name", "e0", "netns", far);
    for (const [end, address] of [
      [near, "10.77.0.1"],
      [far, farAddress],
    ]) {
      ip("-n", end, "addr", "add", `${address}/24`, "dev", "e0");
      ip("-n", end, "link", "set", "lo", "up");
      ip("-n", end, "link", "set", "e0", "up");
      execFileSync("tc", ["-n", end, ..."qdisc add dev e0 root tbf burst 64k latency 20ms rate".split(" "), `${linkMbits}mbit`]);
    }
    server = startIn(far, [traffic, "serve", farAddress]);
    return await outputOf(startIn(near, [program, ...args]));
  } finally {
    server?.kill();
    for (const end of [near, far]) execFileSync("ip", ["netns", "delete", end]);
  }
}

/** Avoids `ip netns exec`, because it mounts a new /sys without cgroups. */
function startIn(namespace, args) {
  return spawn("/usr/bin/nsenter", [`--net=/run/netns/${namespace}`, process.execPath, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
}

async function outputOf(child) {
  const ended = once(child, "exit");
  let text = "";
  for await (const chunk of child.stdout) text += chunk;
  const [status] = await ended;
  if (status !== 0) throw new Error(`the measured program exited with status ${status}`);
  return text;
}
