/** Tests `--isolation=network/bandwidth` on an agent with a dedicated link that its tasks saturate. */
// @module-tag slow
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { unmountNetCls } from "./net-cls.ts";
import { makeSharedLink, type SharedLink, bandwidthFlags } from "./shared-link.ts";

let link: SharedLink;
beforeEach(async (context) => {
  need(context, "netns", "cgroupV1");
  link = await makeSharedLink();
});
afterEach(async () => {
  await link?.close();
  await unmountNetCls();
});

interface Queue {
  readonly kind: string;
}

const queue = () =>
  (JSON.parse(link.inside("tc", "-j", "qdisc", "show", "dev", "e0")) as readonly Queue[]).map(({ kind }) => kind);
const classes = () =>
  [...link.inside("tc", "class", "show", "dev", "e0").matchAll(/class htb 4d65:(\S+) parent/g)].map((one) => one[1]);

const fetchStatistics = 'fetch("http://127.0.0.1:5051/monitor/statistics").then((answer) => answer.text()).then(console.log)';

/** Returns a container's statistics by task name. */
async function statisticsOf(name: string): Promise<Readonly<Record<string, number>>> {
  const all = JSON.parse(link.inside(process.execPath, "-e", fetchStatistics)) as readonly {
    readonly executor_id: string;
    readonly statistics: Readonly<Record<string, number>>;
  }[];
  const found = all.find((one) => one.executor_id === name);
  if (!found) throw new Error(`no statistics for ${name}`);
  return found.statistics;
}

/** Without the isolator, the greedy task gets more than ten times the bandwidth of the modest one. */
async function waitForShares(): Promise<void> {
  const measured = () => [link.speedOf("greedy", 3), link.speedOf("modest", 3)] as const;
  await eventually(
    () => `both tasks have traffic, and the modest one has more; Mbit/s: ${measured().join(", ")}`,
    () => measured()[0] > 0 && measured()[1] > measured()[0] * 2,
  );
}

test.each(["sending", "receiving"] as const)("%s: a greedy task leaves a modest neighbour its share", async (direction) => {
  await link.agent(...bandwidthFlags).waitForOutput("egistered ");
  const greedy = link.run("greedy", 1, direction, 16);
  link.run("modest", 4, direction, 1);
  await waitForShares();
  if (direction === "sending") {
    const promised = [await statisticsOf("greedy"), await statisticsOf("modest")].map((one) => one["net_tx_rate_limit"]);
    expect(promised).toEqual([2_450_000, 9_800_000]);
    return;
  }
  // The limit is recomputed every second.
  const isThrottled = (limit = Infinity, dropped = 0) => limit < 12_500_000 / 3 && dropped > 0;
  await eventually("the statistics show the greedy task's rate limit", async () => {
    const { net_rx_rate_limit: limit, net_rx_dropped: dropped } = await statisticsOf("greedy");
    return isThrottled(limit, dropped);
  });
  await greedy.waitForOutput(
    "throttled: e0 is congested, and the task tries to receive more than its share, which is 20 of 100 Mbit/s",
  );
});

test.each(["sending", "receiving"] as const)(
  "%s: shares are also enforced when traffic is classified by cgroup v2",
  async (direction) => {
    const hierarchy = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"].find((path) => existsSync(`${path}/cgroup.controllers`)) ?? "";
    const root = `mesolite-link-${process.pid}`;
    const groups = ["greedy", "modest"].map((name) => `${hierarchy}/${root}/${name}`);
    for (const group of groups) mkdirSync(group, { recursive: true });
    const program = join(import.meta.dirname, "share-groups.mjs");
    const sharing = link.start(process.execPath, program, hierarchy, root, link.directory, "greedy=1", "modest=4");
    await sharing.waitForOutput("shares the link");
    const tasks = [link.runIn(groups[0] ?? "", "greedy", direction, 16), link.runIn(groups[1] ?? "", "modest", direction, 1)];
    await waitForShares();
    for (const task of tasks) await task.stop("SIGKILL");
    await sharing.stop();
    expect(queue()).toEqual(["noqueue"]);
    for (const group of [...groups, `${hierarchy}/${root}`]) rmdirSync(group);
  },
);

test("shares survive an agent crash, exited tasks are cleaned up, and disabling the isolator restores the link", async () => {
  const first = link.agent(...bandwidthFlags);
  await first.waitForOutput("egistered ");
  link.run("modest", 4, "sending", 1);
  const short = link.run("short", 1, "sending", 1);
  await eventually("both have classes", () => classes().length === 3);
  const before = await statisticsOf("modest");
  await first.stop("SIGKILL");
  expect(queue()).toEqual(["htb"]);
  await short.stop("SIGKILL"); // Its task is killed as soon as the agent restarts.

  const second = link.agent(...bandwidthFlags);
  await second.waitForOutput("egistered ");
  const after = await statisticsOf("modest");
  expect(after["net_tx_bytes"]).toBeGreaterThan(before["net_tx_bytes"] ?? Infinity);
  await second.stop("SIGKILL");
  const third = link.agent(...bandwidthFlags);
  await third.waitForOutput("egistered ");
  await eventually("the exited task's class is gone", () => classes().length === 2);
  await third.stop();

  const plain = link.agent();
  await plain.waitForOutput("Restored the original queueing discipline of network interface e0");
  await plain.waitForOutput("egistered ");
  expect(queue()).toEqual(["noqueue"]);
  expect(link.inside("nft", "list", "tables")).toBe("");
  expect(existsSync("/sys/fs/cgroup/net_cls/mesos")).toBe(false);
  const moved = link.bytesOf("modest");
  await eventually("the task keeps running", () => link.bytesOf("modest") > moved);
});

test("recreates the rules after a firewall restart flushes them", async () => {
  await link.agent(...bandwidthFlags).waitForOutput("egistered ");
  link.run("modest", 4, "sending", 1);
  await eventually("the task has a class", () => classes().length === 2);
  link.inside("nft", "flush", "ruleset");
  await eventually("the rules are recreated", () => link.inside("nft", "list", "tables").includes("mesolite"));
});

const fast = "--network_link_speed=12500000B";

test.each<[string, readonly string[], string, string]>([
  ["a missing interface", ["--eth0_name=e7", fast], "", "--eth0_name=e7: no such interface; the available interfaces are lo, e0"],
  [
    "an interface without a speed",
    ["--eth0_name=lo"],
    "",
    "interface lo does not report its speed: set it in bytes per second, such as --network_link_speed",
  ],
  ["no default route", [fast], "", "no default route: set --eth0_name"],
  [
    "a queue that an operator configured",
    ["--eth0_name=e0", fast],
    "tc qdisc add dev e0 root tbf rate 1gbit burst 64k latency 20ms",
    "e0 already has a custom queueing discipline (tbf ",
  ],
  [
    "another agent's queue",
    ["--eth0_name=e0", fast],
    "tc qdisc add dev e0 root handle 4d65: htb",
    "another agent manages the queueing discipline of e0",
  ],
  ["neither tc nor nft", ["--eth0_name=e0", fast], "mount --bind $EMPTY /usr/sbin", "tc was not found: install iproute2"],
  [
    "a kernel without HTB",
    ["--eth0_name=e0", fast],
    "mount --bind $FAKE/tc /usr/sbin/tc",
    "cannot add an HTB queueing discipline to e0; the kernel needs sch_htb",
  ],
  [
    "a kernel without nf_tables",
    ["--eth0_name=e0", fast],
    "mount --bind $FAKE/nft /usr/sbin/nft",
    "this kernel cannot classify packets by cgroup; it needs nf_tables",
  ],
])("%s: the agent fails to start with a one-line error", async (_name, flags, prepare, expectedError) => {
  const [empty, fake] = [`${link.directory}/empty`, `${link.directory}/fake`];
  for (const binDir of [empty, fake]) mkdirSync(binDir);
  const tc = `case "$*" in *-batch*) echo "Error: Specified qdisc kind is unknown." >&2; exit 1;; *qdisc*) echo "[]";; esac`;
  const nft = `[ "$1" = -v ] || { echo "netlink: Error: cache initialization failed: Protocol not supported" >&2; exit 1; }`;
  for (const [name, text] of [
    ["tc", tc],
    ["nft", nft],
  ] as const)
    writeFileSync(`${fake}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const agent = `bin/mesos-agent --master=127.0.0.1:5050 --ip=127.0.0.1 --work_dir=${link.directory}/a --runtime_dir=${link.directory}/r`;
  const command = `${prepare || ":"} && exec ${agent} --isolation=network/bandwidth ${flags.join(" ")}`;
  const program = start("/usr/bin/unshare", ["--mount", ...link.near.prefix, "sh", "-c", command], {
    env: { EMPTY: empty, FAKE: fake },
  });
  expect(await program.exited()).toBe(1);
  const said = program.output().trim().split("\n");
  expect(said.at(-1)).toMatch(/^agent: --isolation=network\/bandwidth: /);
  expect(said.at(-1)).toContain(expectedError);
  expect(said).toHaveLength(1);
});
