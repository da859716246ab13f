import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { iptablesChanges, openHostFirewall } from "./host-firewall.ts";

vi.mock("node:child_process", () => ({ execFile: vi.fn() }));
vi.mock("node:fs", { spy: true });

const devices = { bridge: "mesolite-br", link: "mesolite-wg", range: "10.32.0.0/11", machines: [] };
const ufw = "-P INPUT DROP\n-P FORWARD DROP\n";
const docker = "-N DOCKER-USER\n-A FORWARD -j DOCKER-USER\n";
const changesOf = (listing: string, network = devices) => iptablesChanges(listing, network, "198.18.0.1");
const opened = (listing: string) => `${listing}${changesOf(listing).join("\n").replaceAll(/^-I/gm, "-A")}\n`;

test("a machine that filters nothing gets no rules", () => {
  expect(changesOf("-P INPUT ACCEPT\n-P FORWARD ACCEPT\n")).toEqual([]);
});

test("only the rules that a reload has removed are added again", () => {
  expect(changesOf(opened(ufw + docker))).toEqual([]);
  expect(changesOf(opened(ufw + docker).replace(/.*-p icmp.*\n/, ""))).toEqual([expect.stringMatching(/^-I INPUT .*-p icmp/)]);
});

test("when Docker starts, the rules move to its chain without a gap", () => {
  const changes = changesOf(opened(ufw) + docker).map((change) => change.split(" ", 2).join(" "));
  expect(changes).toEqual([...Array(5).fill("-I DOCKER-USER"), ...Array(5).fill("-D FORWARD")]);
});

test("the rules of another cluster on the machine stay", () => {
  expect(changesOf(opened(ufw), { ...devices, bridge: "mesolite" }).filter((change) => change.startsWith("-D"))).toEqual([]);
});

test("health checks and the proxy pass a firewall that denies outgoing traffic", () => {
  expect(changesOf("-P OUTPUT DROP\n")).toEqual([expect.stringMatching(/^-I OUTPUT -d 10.32.0.0\/11 .*-j ACCEPT$/)]);
  expect(changesOf(opened("-P OUTPUT DROP\n"))).toEqual([]);
});

test.each([
  ["with Docker's zone", "wg0", null],
  ["without Docker's zone", "wg1", { code: 112, message: "INVALID_ZONE" }],
])("firewalld %s is told once about the link and the bridge", async (_, link, dockerError) => {
  const commands = [];
  existsSync.mockReturnValue(true);
  execFile.mockImplementation((program, args, _options, done) => {
    if (program === "firewall-cmd") commands.push(args.join(" "));
    done(args.includes("--zone=docker") ? dockerError : null, "", "");
    return {};
  });
  for (let run = 0; run < 2; run++) expect((await openHostFirewall({ ...devices, link }, "198.18.0.1")).ok).toBe(true);
  expect(commands.filter((command) => command.startsWith("--permanent"))).toEqual([
    `--permanent --zone=trusted --change-interface=${link}`,
    "--permanent --zone=docker --change-interface=mesolite-br",
  ]);
});
