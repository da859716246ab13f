// Two servers with a public card, which has the default route, and a private one. The tests share one cluster and run in order.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { importImage } from "../docker/image.ts";
import { openTestMachines, parseInitOutput, type TestMachine, type TestMachines } from "../support/machines/cluster-machines.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const timeoutMs = 180_000;
const service = (machine: string, command: string): string =>
  `{ image: "perl:debian", command: "${command}", x-mesolite: { constraints: [[machine, IS, ${machine}]] } }`;
const composeFile = `name: demo
services:
  slow: ${service("a", "perl /late-reply.pl")}
  near: ${service("a", "perl -e sleep")}
  far: ${service("b", "perl -e sleep")}
`;

let scratch: ReturnType<typeof scratchDir> | undefined;
let machines: TestMachines<"a" | "b" | "laptop"> | undefined;
let a: TestMachine, b: TestMachine, laptop: TestMachine;

const { beforeAll, afterAll } = onMachineWith("root", "netns", "cgroups", "docker", "zookeeper", "wireguard");
beforeAll(async () => {
  scratch = scratchDir("rented");
  machines = await openTestMachines({ directory: scratch.path, names: ["a", "b", "laptop"], network: "203.0.113" });
  ({ a, b, laptop } = machines.byName);
  execFileSync("ip", ["-n", a.host.netns, "link", "add", "eth1", "type", "veth", "peer", "name", "eth1", "netns", b.host.netns]);
  for (const [index, server] of [a, b].entries()) {
    await server.run(`ip addr add 10.0.0.${index + 1}/24 dev eth1; ip link set eth1 up; ip route add default dev eth0
      nft 'table ip watch { chain input { type filter hook input priority raw; iifname eth0 ip saddr != ${laptop.ip} counter; }; }'`);
    const files = { "/late-reply.pl": readFileSync(`${import.meta.dirname}/late-reply.pl`, "utf8") };
    importImage(await server.startEngine(), "perl:debian", { programs: ["/usr/bin/perl"], files });
  }
  await Promise.all([a, b, laptop].map((machine) => machine.install()));
}, timeoutMs);
afterAll(async () => {
  await machines?.close();
  scratch?.remove();
});

/** Unlike `setUp`, it passes no --ip. */
async function setUpWithDefaults(server: TestMachine, words: string): Promise<string> {
  server.member = server.start(`exec mesolite ${words} --foreground`);
  await server.member.waitForOutput("is ready in the cluster", timeoutMs);
  return server.member.output();
}

async function request(client: string, words: string): Promise<string> {
  return (await laptop.attempt(`mesolite exec /demo/${client} -- perl /late-reply.pl ${words}`)).output;
}

describe("rented servers", { tags: ["slow"], retry: 0, timeout: 400_000 }, () => {
  test("the cluster's own traffic uses the private cards, and users the public ones", async () => {
    const { login, password, agentToken } = parseInitOutput(await setUpWithDefaults(a, "init"));
    await setUpWithDefaults(b, `join ${agentToken} --public-address ${b.ip}`);
    await laptop.run(`echo ${password} | ${login} --principal admin --password-stdin`);
    laptop.write("compose.yaml", composeFile);
    await laptop.run("mesolite apply --timeout 150secs");
    for (const client of ["near", "far"]) await expect.poll(() => request(client, "tcp slow 0")).toBe("done");
    for (const server of [a, b]) expect(await server.run("nft list table ip watch")).toContain("packets 0 ");
    expect(await laptop.json("mesolite cluster status --json")).toMatchObject({
      machines: [
        { ip: "10.0.0.1", publicAddress: a.ip },
        { ip: "10.0.0.2", publicAddress: b.ip },
      ],
    });
  });

  // The kernel forgets a half-closed connection after 60 s, and a UDP request after 30 s.
  test("a half-closed connection and a UDP request get a response after 70 s, at a service's name as at its address", async () => {
    const cases = ["near", "far"].flatMap((client) =>
      ["tcp slow", "udp slow", "tcp tasks.slow", "udp tasks.slow"].map(async (words) => ({
        client,
        words,
        response: await request(client, `${words} 70`),
      })),
    );
    expect((await Promise.all(cases)).filter(({ response }) => response !== "done")).toEqual([]);
  });
});
