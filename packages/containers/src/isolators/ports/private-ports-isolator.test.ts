import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ContainerSpec, err, ok } from "@mesolite/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { PrivatePortsIsolator } from "./private-ports-isolator.ts";

const portMappings = [
  { hostPort: 31_001, containerPort: 53, protocol: "tcp" },
  { hostPort: 31_001, containerPort: 53, protocol: "udp" },
  { hostPort: 31_002, containerPort: 80, protocol: "tcp" },
];
const specWith = (environment: object) =>
  ({ containerId: "a", environment, docker: { portMappings } }) as unknown as ContainerSpec;
const spec = specWith({ MESOLITE_PUBLISHED_PORTS: "" });

function setUp(options: Partial<ConstructorParameters<typeof PrivatePortsIsolator>[0]> = {}) {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const dir = mkdtempSync(join(tmpdir(), "private-ports-"));
  const membersFile = join(dir, "members");
  writeFileSync(membersFile, "10.0.0.2\n");
  writeFileSync(join(dir, "published-ports"), "/dns 31001/udp\n");
  writeFileSync(join(dir, "restricted-ports"), "web.1 31005/tcp 31006/udp\npod.1 31007/tcp\n");
  const kernel = { rules: "", isBroken: false };
  const logged: string[] = [];
  const defaults = {
    scope: "compose",
    clients: [],
    membersFile,
    resolverDir: dir,
    ip: "10.0.0.1",
    ownerTag: "t",
    stateFile: join(dir, "state"),
  } as const;
  const isolator = new PrivatePortsIsolator(
    { ...defaults, log: (line) => logged.push(line), ...options },
    async (parts, { isDryRun } = {}) => {
      const script = parts.join("");
      if (kernel.isBroken) return err("nft was not found");
      const isLoad = script.includes("delete table");
      if (!isLoad && kernel.rules === "") return err("Error: No such file or directory");
      if (isDryRun) return err("Error: Device or resource busy");
      if (isLoad) kernel.rules = script.includes("chain restrict") ? script : "";
      else kernel.rules = kernel.rules.replace(/flush set[^]*/, "") + script;
      return ok("");
    },
  );
  onTestFinished(async () => {
    await isolator.close();
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });
  return { isolator, kernel, membersFile, logged, closed: () => kernel.rules.match(/\w+_ports \{ \d.*?\}/g)?.join(" ") };
}

test.for([
  ["compose", { MESOLITE_PUBLISHED_PORTS: "31001/udp" }, "tcp_ports { 31001,31002 }"],
  [
    "compose",
    { MARATHON_APP_LABEL_MESOLITE_COMPOSE_SERVICE: "db", MARATHON_APP_ID: "/db" },
    "tcp_ports { 31001,31002 } udp_ports { 31001 }",
  ],
  ["compose", { MARATHON_APP_LABEL_MESOLITE_COMPOSE_SERVICE: "dns", MARATHON_APP_ID: "/dns" }, "tcp_ports { 31001,31002 }"],
  ["compose", {}, undefined],
  ["unpublished", {}, "tcp_ports { 31001,31002 } udp_ports { 31001 }"],
  ["unpublished", { MESOLITE_PUBLISHED_PORTS: "31001/udp" }, "tcp_ports { 31001,31002 }"],
  ["all", {}, "tcp_ports { 31001,31002 } udp_ports { 31001 }"],
  ["none", { MESOLITE_PUBLISHED_PORTS: "" }, undefined],
] as const)("the scope %s selects the ports of a task with %j before its launch", async ([scope, environment, expected]) => {
  const { isolator, closed } = setUp({ scope });
  await isolator.start();
  await isolator.prepare({ spec: specWith(environment) });
  expect(closed()).toBe(expected);
  await isolator.release("a");
  expect(closed()).toBeUndefined();
});

test.for([
  ["compose", { taskId: "web.1" }, "tcp_ports { 31005 } udp_ports { 31006 }"],
  ["compose", { taskId: "pod.1.a", executorId: "pod.1" }, "tcp_ports { 31007 }"],
  ["compose", { taskId: "web.2" }, undefined],
  ["none", { taskId: "web.1" }, undefined],
] as const)("the scope %s selects the ports behind access rules while %j runs", async ([scope, ids, expected]) => {
  const { isolator, closed } = setUp({ scope });
  isolator.recover({ containerId: "a", environment: {}, ...ids });
  await isolator.start();
  expect(closed()).toBe(expected);
  await isolator.release("a");
  expect(closed()).toBeUndefined();
});

const restricted = { containerId: "a", environment: {}, taskId: "new.1", restrictedPorts: [portMappings[2]] };

test("a restricted port is closed from before the launch until the list has its task without it", async () => {
  const { isolator, closed, membersFile } = setUp();
  await isolator.prepare({ spec: restricted });
  const seen = [closed()];
  for (const list of ["", "new.1 31002/tcp\n", "", "new.1 /new\n"]) {
    writeFileSync(join(membersFile, "../restricted-ports"), list);
    await isolator.start();
    seen.push(closed());
  }
  expect(seen).toEqual([...Array(4).fill("tcp_ports { 31002 }"), undefined]);
});

test("a restarted agent keeps the ports as they were, although the list has lost their tasks", async () => {
  const first = setUp();
  const specs = [restricted, { ...restricted, containerId: "b", taskId: "new.2", restrictedPorts: [portMappings[0]] }];
  specs.push({ containerId: "c", environment: {}, taskId: "marathon-old.1", executorId: "marathon-old.1" });
  writeFileSync(join(first.membersFile, "../restricted-ports"), "new.2 /new\nold.1 31009/tcp /old\n");
  for (const one of specs) await first.isolator.prepare({ spec: one });
  await first.isolator.start();
  const { isolator, closed } = setUp({ stateFile: join(first.membersFile, "../state") });
  for (const one of specs) isolator.recover(one);
  await isolator.start();
  expect(closed()).toBe("tcp_ports { 31002,31009 }");
});

test("a restricted port that was never listed opens when its container exits", async () => {
  const { isolator, closed } = setUp();
  await isolator.start();
  await isolator.prepare({ spec: restricted });
  await isolator.release("a");
  expect(closed()).toBeUndefined();
});

test.for([
  [{}, false],
  [{ scope: "none" }, true],
  [{ ip: "127.0.0.1" }, true],
  [{ resolverDir: undefined }, true],
])("without nft and with %j, a launch with a restricted port succeeds: %s", async ([options, expected]) => {
  const { isolator, kernel } = setUp(options);
  kernel.isBroken = true;
  expect((await isolator.prepare({ spec: restricted })).ok).toBe(expected);
});

test("restricted ports stay closed while their list is unreadable", async () => {
  const { isolator, closed, membersFile, logged } = setUp();
  isolator.recover({ containerId: "a", environment: {}, taskId: "web.1" });
  await isolator.start();
  const list = join(membersFile, "../restricted-ports");
  rmSync(list);
  mkdirSync(list);
  await isolator.start();
  expect(closed()).toContain("31005");
  expect(logged).toEqual([expect.stringContaining("EISDIR")]);
});

test("without nft, only a launch with private ports fails", async () => {
  const { isolator, kernel } = setUp();
  kernel.isBroken = true;
  expect(await isolator.prepare({ spec })).toEqual(err(expect.stringContaining("nft was not found")));
  expect(await isolator.prepare({ spec: specWith({}) })).toEqual(ok({}));
});

test("closes the mapped ports of a command or pod on the cluster network, also after a restart of the agent", async () => {
  const command = { containerId: "a", environment: {}, network: { portMappings } } as unknown as ContainerSpec;
  const [first, second] = [setUp({ scope: "unpublished" }), setUp({ scope: "unpublished" })];
  await first.isolator.prepare({ spec: command });
  second.isolator.recover(command);
  await second.isolator.start();
  for (const { closed } of [first, second]) expect(closed()).toBe("tcp_ports { 31001,31002 } udp_ports { 31001 }");
  expect(await setUp({ scope: "unpublished", ip: "127.0.0.2" }).isolator.prepare({ spec: command })).toEqual(ok({}));
});

test("an agent on loopback binds the ports to its address", async () => {
  const { isolator } = setUp({ ip: "127.0.0.2" });
  expect(await isolator.prepare({ spec })).toEqual(ok({ portBinding: { address: "127.0.0.2", ports: portMappings } }));
});

test("the rules stay during a recovery and after a stop", async () => {
  const { isolator, kernel, closed } = setUp();
  kernel.rules = "previous";
  isolator.recover(spec);
  await isolator.release("orphan");
  expect(kernel.rules).toBe("previous");
  await isolator.start();
  await isolator.close();
  expect(closed()).toContain("31001");
});

test("follows the members, and restores deleted rules even if the members file is damaged", async () => {
  const { isolator, kernel, membersFile, logged } = setUp();
  isolator.recover(spec);
  await isolator.start();
  writeFileSync(membersFile, "10.0.0.3\n");
  vi.advanceTimersToNextTimer();
  await vi.waitFor(() => expect(kernel.rules).toContain("saddr { 10.0.0.3 }"));
  writeFileSync(membersFile, "10.0.0.4 }");
  kernel.rules = "";
  vi.advanceTimersToNextTimer();
  await vi.waitFor(() => expect(kernel.rules).toContain("saddr { 10.0.0.3 }"));
  expect(logged).toEqual([expect.stringContaining("cannot read"), expect.stringContaining("Restoring")]);
});
