/** The tables behind docs/reference/metrics.md and task-environment.md list exactly what the daemons publish and what tasks get. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { defaultAgentConfig } from "../../packages/agent/src/state/config.ts";
import { type ContainerContext, containerEnvironment } from "../../packages/agent/src/containers/environment.ts";
import * as start from "../../packages/cluster/test/start.ts";
import { environmentOf } from "../../packages/marathon/src/matching/environment.ts";
import { podEnvironment } from "../../packages/marathon/src/matching/pod-environment.ts";
import { rankVariables } from "../../packages/marathon/src/matching/rank-info.ts";
import type { Daemon } from "../../packages/service/src/index.ts";
import { agentMetrics, marathonMetrics, masterMetrics, timerStatistics } from "../../scripts/reference/metrics.ts";
import { expandPattern } from "../../scripts/reference/name-patterns.ts";
import * as documented from "../../scripts/reference/task-environment.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-reference-"));
const daemons: Daemon[] = [];
let master: Daemon;
let agent: Daemon;
let marathon: Daemon;

async function send(url: string, method: string, body?: object): Promise<void> {
  const response = await fetch(url, { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  expect(response.ok, await response.text()).toBe(true);
}

async function get<T = Record<string, number>>(url: string): Promise<T> {
  return (await (await fetch(url)).json()) as T;
}

/** A command that writes its environment to a file and exits, so that no process outlives the test. */
function dump(file: string): string {
  return `env > ${dir}/${file}.$$ && mv ${dir}/${file}.$$ ${dir}/${file}`;
}

/** Returns the variables in a dumped environment, without those that a shell adds. */
async function dumped(file: string): Promise<readonly string[]> {
  const text = await vi.waitFor(() => readFileSync(join(dir, file), "utf8"), { timeout: 40_000 });
  return (text.match(/^\w+(?==)/gm) ?? []).filter((name) => !["PWD", "OLDPWD", "SHLVL", "_"].includes(name));
}

/** Returns the names that no pattern describes, and the patterns that match no name. */
function differences(names: readonly string[], patterns: readonly string[], optional: readonly string[] = []): readonly string[] {
  const required = patterns.flatMap(expandPattern);
  const all = [...required, ...optional.flatMap(expandPattern)];
  return [
    ...names.filter((name) => !all.some((pattern) => pattern.test(name))).map((name) => `undocumented: ${name}`),
    ...required.filter((pattern) => !names.some((name) => pattern.test(name))).map((pattern) => `not emitted: ${pattern}`),
  ];
}

function namesOf(...tables: readonly (readonly (readonly [string, ...string[]])[])[]): readonly string[] {
  return tables.flat().map(([name]) => name);
}

beforeAll(async () => {
  writeFileSync(join(dir, "key"), "k".repeat(32), { mode: 0o600 });
  writeFileSync(join(dir, "executor"), `#!/bin/sh\n${dump("executor.env")}\n`, { mode: 0o755 });
  daemons.push((master = await start.master()));
  const agentFlags = ["--resources=cpus:4;mem:1024;disk:1024", "--http_executor_domain_sockets", `--jwt_secret_key=${dir}/key`];
  daemons.push((agent = await start.agent(dir, master, ...agentFlags)));
  daemons.push((marathon = await start.marathon(join(dir, "marathon"), master, "--mesos_authentication_principal", "ops")));
  await vi.waitFor(() => send(`${marathon.url}/v2/apps`, "GET"), 30_000);
  // Each task runs once: the backoff delays the next launch until after the test.
  const once = { cpus: 0.1, mem: 32, backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 };
  const labels = { team: "shop" };
  const portDefinitions = [{ port: 0, name: "http" }];
  await send(`${marathon.url}/v2/apps`, "POST", {
    id: "/shop/app",
    cmd: dump("app.env"),
    labels,
    portDefinitions,
    instanceNumbers: true,
    ...once,
  });
  await send(`${marathon.url}/v2/apps`, "POST", {
    id: "/shop/custom",
    cmd: "true",
    executor: `${dir}/executor`,
    labels,
    portDefinitions,
    ...once,
  });
  await send(`${marathon.url}/v2/pods`, "POST", {
    id: "/shop/pod",
    labels,
    scheduling: { backoff: { backoff: 3600, maxLaunchDelay: 3600 } },
    containers: [
      {
        name: "main",
        resources: { cpus: 0.1, mem: 32 },
        exec: { command: { shell: dump("pod.env") } },
        endpoints: [{ name: "http", hostPort: 0 }],
      },
    ],
  });
});

afterAll(async () => {
  try {
    await send(`${marathon.url}/v2/groups/shop?force=true`, "DELETE");
    await vi.waitFor(
      async () => expect(await get(`${agent.url}/metrics/snapshot`)).toMatchObject({ "slave/cpus_used": 0 }),
      30_000,
    );
  } finally {
    for (const daemon of daemons.toReversed()) await daemon.stop();
    rmSync(dir, { recursive: true, force: true });
  }
});

const { appVariables, dockerVariables, executorVariables, marathonVariables, podVariables, processVariables } = documented;

/** Returns the agent's variables for a configuration that this test's cluster does not have. */
function agentVariables(containerizer: "mesos" | "docker", kind: ContainerContext["kind"]): readonly string[] {
  const task = { resources: [{ name: "cpus", type: "SCALAR" as const, allocation_info: { role: "web" } }] };
  const ids = {
    taskId: "t",
    agentId: "a",
    agentPid: "slave(1)@127.0.0.1:1",
    frameworkId: "f",
    executorId: "e",
    containerId: "c",
  };
  const context = {
    ...ids,
    kind,
    config: { ...defaultAgentConfig, wantsTls: true },
    framework: { user: "u", name: "n" },
    sandboxDir: "/s",
  };
  return Object.keys(containerEnvironment(task, context, containerizer));
}

test("an app gets the documented variables", async () => {
  const { app } = await get<{ app: Parameters<typeof environmentOf>[0] }>(`${marathon.url}/v2/apps/shop/app`);
  const inDocker = {
    ...app,
    env: {},
    container: { type: "DOCKER", docker: { image: "nginx" }, portMappings: [] },
  } as unknown as typeof app;
  const ofDocker = Object.keys(environmentOf(inDocker, { taskId: "t", host: "h", hostPorts: [], containerPorts: [] }));
  const names = [...(await dumped("app.env")), ...ofDocker];
  expect(differences(names, namesOf(marathonVariables, appVariables, processVariables))).toEqual([]);
});

test("a pod container gets the documented variables", async () => {
  // An endpoint can have a container port only in a container network, which needs Docker.
  const pod = await get<Parameters<typeof podEnvironment>[0]>(`${marathon.url}/v2/pods/shop/pod`);
  const container = { ...pod.containers[0]!, endpoints: [{ ...pod.containers[0]!.endpoints[0]!, containerPort: 80 }] };
  const place = { executorId: "e", host: "h", hostPorts: [], enforceGroupRole: undefined };
  const names = [
    ...(await dumped("pod.env")),
    ...Object.keys(podEnvironment({ ...pod, containers: [container] }, container, "t", place)),
  ];
  expect(differences(names, namesOf(marathonVariables, podVariables, processVariables))).toEqual([]);
});

test("a member of a gang gets the documented variables", () => {
  const names = Object.keys(rankVariables({ rank: 0, size: 1, gang: { hosts: ["h"], addresses: ["h"], port: 1 } }, 0));
  expect(differences(names, namesOf(documented.rankVariables))).toEqual([]);
});

test("a custom executor gets the documented variables", async () => {
  const names = [...(await dumped("executor.env")), ...agentVariables("mesos", "executor")];
  expect(differences(names, namesOf(processVariables, executorVariables), namesOf(marathonVariables, appVariables))).toEqual([]);
});

test("a Docker container gets the documented variables", () => {
  expect(differences(agentVariables("docker", "command"), namesOf(dockerVariables))).toEqual([]);
});

test("the master publishes the documented metrics", async () => {
  const amounts = { cpus: { value: 1 } };
  const update_quota = { force: true, quota_configs: [{ role: "web", guarantees: amounts, limits: amounts }] };
  await send(`${master.url}/api/v1`, "POST", { type: "UPDATE_QUOTA", update_quota });
  // Consumption is published only while a role uses resources.
  await send(`${marathon.url}/v2/apps`, "POST", { id: "/shop/idle", cmd: "sleep 60", cpus: 0.1, mem: 32 });
  const metrics = Object.values(masterMetrics).flat();
  const statistics = metrics.filter(([, type]) => type === "timer").map(([name]) => `${name}/${timerStatistics}`);
  await expect
    .poll(async () => differences(Object.keys(await get(`${master.url}/metrics/snapshot`)), [...namesOf(metrics), ...statistics]))
    .toEqual([]);
});

test("the agent publishes the documented metrics", async () => {
  const names = Object.keys(await get(`${agent.url}/metrics/snapshot`));
  expect(differences(names, namesOf(...Object.values(agentMetrics)))).toEqual([]);
});

test("Marathon publishes the documented metrics", async () => {
  const { gauges, counters } = await get<Record<"gauges" | "counters", object>>(`${marathon.url}/metrics`);
  expect(differences(Object.keys({ ...gauges, ...counters }), namesOf(...Object.values(marathonMetrics)))).toEqual([]);
});
