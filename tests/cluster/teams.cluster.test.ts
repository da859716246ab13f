// @module-tag slow
/** Two teams on one agent, with the ACL file of docs/classic/authorization.md and the commands of docs/classic/quota.md. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need, onMachineWith } from "../support/needs.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const { beforeAll, afterAll } = onMachineWith("root");
/** Every machine has these Unix users. They replace those of the manual. */
const users = { eng: "daemon", ops: "bin" };
const realms = ["--authenticate_http_readonly", "--authenticate_http_readwrite"];
const urls = { master: "", agent: "", marathon: "" };
const daemons: Program[] = [];
let scratch: ReturnType<typeof scratchDir>;
let agentFlags: readonly string[] = [];

function codeBlocks(page: string, language: string): string[] {
  const text = readFileSync(`${repository}/docs/${page}`, "utf8");
  return [...text.matchAll(/^```(\w*)\n(.*?)^```/gms)].filter(([, name]) => name === language).map(([, , code = ""]) => code);
}

function privateFile(name: string, text: string): string {
  writeFileSync(`${scratch.path}/${name}`, text, { mode: 0o600 });
  return `${scratch.path}/${name}`;
}

function request(principal: string, url: string, body?: object, method = body ? "POST" : "GET"): Promise<Response> {
  const headers = { Authorization: `Basic ${btoa(`${principal}:${principal}-pw`)}`, "Content-Type": "application/json" };
  return fetch(url, { method, headers, ...(body && { body: JSON.stringify(body) }) });
}

async function read(principal: string, url: string, body?: object): Promise<string> {
  const response = await request(principal, url, body);
  const text = await response.text();
  expect(response.ok, `${url}: ${text}`).toBe(true);
  return text;
}

function mesolite(principal: string, ...args: string[]): ReturnType<typeof runProgram> {
  const login = { MESOLITE_PRINCIPAL: principal, MESOLITE_SECRET: `${principal}-pw` };
  return runProgram("mesolite", args, { env: { MESOLITE_MASTER: urls.master, MESOLITE_MARATHON: urls.marathon, ...login } });
}

async function deploy(team: keyof typeof users, app: { id: string; cmd: string; container?: object }): Promise<void> {
  await read(team, `${urls.marathon}/v2/apps`, { cpus: 0.1, mem: 32, user: users[team], ...app });
  await eventually(`${app.id} runs`, async () =>
    (await read(team, `${urls.marathon}/v2/apps${app.id}`)).includes("TASK_RUNNING"),
  );
}

beforeAll(async () => {
  scratch = scratchDir("teams");
  const dir = scratch.path;
  chmodSync(dir, 0o755);
  const manual = codeBlocks("classic/authorization.md", "json").find((code) => code.includes('"eng-app"')) ?? "";
  const acls = `--acls=${privateFile("acls.json", manual.replaceAll("eng-app", users.eng).replaceAll("ops-app", users.ops))}`;
  const logins = (...names: string[]): string => names.map((name) => `${name} ${name}-pw\n`).join("");
  const credentials = privateFile("credentials", logins("admin", "eng", "ops", "marathon", "agent"));
  const [master, agent, marathon] = await freePorts(3);
  Object.assign(urls, {
    master: `http://127.0.0.1:${master}`,
    agent: `http://127.0.0.1:${agent}`,
    marathon: `http://127.0.0.1:${marathon}`,
  });
  const common = ["--ip=127.0.0.1", "--no-hostname_lookup", acls, ...realms];
  daemons.push(
    start("mesos-master", [
      ...[...common, `--port=${master}`, `--work_dir=${dir}/master`, `--credentials=${credentials}`],
      ...["--authenticate_agents", "--authenticate_frameworks", "--authenticate_http_frameworks"],
    ]),
  );
  await daemons[0]?.waitForOutput("leads at");
  agentFlags = [
    ...[...common, `--port=${agent}`, `--master=127.0.0.1:${master}`, "--resources=cpus:8;mem:2048;disk:4096"],
    ...[`--work_dir=${dir}/agent`, `--runtime_dir=${dir}/run`, `--fetcher_cache_dir=${dir}/fetch`],
    ...[`--credential=${privateFile("agent-login", logins("agent"))}`, `--http_credentials=${credentials}`],
    ...[`--jwt_secret_key=${privateFile("key", "k".repeat(32))}`, "--authenticate_http_executors"],
    "--registration_backoff_factor=100ms",
  ];
  daemons.push(
    start("mesos-agent", agentFlags),
    start("marathon", [
      ...[`--master=127.0.0.1:${master}`, "--hostname=127.0.0.1", "--http_address=127.0.0.1", `--http_port=${marathon}`],
      ...[acls, `--data_dir=${dir}/marathon`, "--new_group_enforce_role=top", "--mesos_authentication_principal=marathon"],
      `--http_credentials_file=${privateFile("people", logins("admin", "eng", "ops"))}`,
      `--mesos_authentication_secret_file=${privateFile("secret", "marathon-pw")}`,
    ]),
  );
  await daemons[2]?.waitForOutput("as framework");
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 16 } }];
  await Promise.all([
    deploy("eng", { id: "/eng/web", cmd: "echo eng-output; exec sleep 1000" }),
    deploy("ops", {
      id: "/ops/db",
      cmd: "echo ops-key > data/key; echo ops-output; exec sleep 1000",
      container: { type: "MESOS", volumes },
    }),
  ]);
});

afterAll(async () => {
  await Promise.all(daemons.map((daemon) => daemon.stop("SIGKILL")));
  await runProgram("mesos-agent", [...agentFlags, "--recover=cleanup"]);
  scratch.remove();
});

test("a team can read the logs of its own app and run commands in it", async () => {
  const [logs, exec] = await Promise.all([
    mesolite("eng", "logs", "/eng/web"),
    mesolite("eng", "exec", "-i", "/eng/web", "--", "sh", "-c", "cat; id -un; exit 3"),
  ]);
  expect(logs).toEqual({ status: 0, output: expect.stringContaining("eng-output") as string });
  expect(exec).toEqual({ status: 3, output: `${users.eng}\n` });
});

test("a team cannot deploy to another team's group, or as its user", async () => {
  const create = async (id: string): Promise<number> =>
    (await request("eng", `${urls.marathon}/v2/apps`, { id, cmd: "true", user: users.ops })).status;
  expect([await create("/ops/other"), await create("/eng/other")]).toEqual([403, 403]);
});

test("a team cannot read the logs of another team's app or run commands in it", async () => {
  const commands = [
    ["logs", "/ops/db"],
    ["exec", "/ops/db", "--", "cat", "data/key"],
  ];
  for (const args of commands) {
    const [owner, other] = await Promise.all([mesolite("ops", ...args), mesolite("eng", ...args)]);
    expect(owner.output).toMatch(/ops-(key|output)/);
    expect(other.output).not.toMatch(/ops-(key|output)/);
    expect(other.status).not.toBe(0);
  }
});

interface Executor {
  readonly id: string;
  readonly container: string;
  readonly directory: string;
}

async function opsExecutor(): Promise<Executor> {
  const { frameworks } = JSON.parse(await read("ops", `${urls.agent}/state`)) as { frameworks: { executors: Executor[] }[] };
  const [executor] = frameworks.flatMap(({ executors }) => executors);
  if (!executor) throw new Error("The agent does not show the ops executor to ops");
  return executor;
}

test("the agent rejects a team that knows the sandbox path and container id of another team's task", async () => {
  const { container, directory } = await opsExecutor();
  const file = `${urls.agent}/files/read?offset=0&path=${directory}/stdout`;
  expect(await read("ops", file)).toContain("ops-output");
  expect((await request("eng", file)).status).toBe(403);
  const session = await request("eng", `${urls.agent}/api/v1`, {
    type: "LAUNCH_NESTED_CONTAINER_SESSION",
    launch_nested_container_session: {
      container_id: { value: "session", parent: { value: container } },
      command: { value: "true", user: users.eng },
    },
  });
  expect(session.status).toBe(403);
  const access = `${urls.agent}/container-access/${container}`;
  expect(await read("ops", `${access}/archive?path=data/key`)).toContain("ops-key");
  for (const [path, body] of [["archive?path=data/key"], ["ports"], ["ports/80", {}]] as const)
    expect((await request("eng", `${access}/${path}`, body)).status).toBe(403);
});

test.each(["master", "agent"] as const)("the %s hides another team's tasks, commands and volumes", async (daemon) => {
  // Task ids, sandbox paths and volume ids all contain the app's id.
  const ofOps = /ops_db|db\.ops|ops-key/;
  for (const [path, body] of [["/state"], ["/api/v1", { type: "GET_STATE" }]] as const) {
    expect(await read("admin", urls[daemon] + path, body)).toMatch(ofOps);
    const state = await read("eng", urls[daemon] + path, body);
    expect(state).toContain("eng_web");
    expect(state).not.toMatch(ofOps);
  }
});

test("a task cannot read another team's persistent volume or sandbox", async () => {
  const volumes = `${scratch.path}/agent/volumes/roles/ops`;
  const files = [`${volumes}/${readdirSync(volumes)[0]}/key`, `${(await opsExecutor()).directory}/stdout`];
  const outputOf = async (team: keyof typeof users): Promise<string> => {
    await deploy(team, {
      id: `/${team}/reader`,
      cmd: `LC_ALL=C cat '${files.join("' '")}' 2>&1; echo finished; exec sleep 1000`,
    });
    let output = "";
    await eventually("the task has tried both files", async () => {
      ({ output } = await mesolite(team, "logs", `/${team}/reader`));
      return output.includes("finished");
    });
    return output;
  };
  const [owner, other] = await Promise.all([outputOf("ops"), outputOf("eng")]);
  expect(owner).toMatch(/ops-key.*ops-output/s);
  expect(other.match(/Permission denied/g)).toHaveLength(2);
  expect(other).not.toMatch(/ops-(key|output)/);
});

test("a team cannot change a quota, or the role of its group", async () => {
  for (const role of ["ops", "eng"]) {
    const call = { type: "UPDATE_QUOTA", update_quota: { quota_configs: [{ role, limits: { cpus: { value: 1 } } }] } };
    expect((await request("eng", `${urls.master}/api/v1`, call)).status).toBe(403);
  }
  expect((await request("eng", `${urls.marathon}/v2/groups/eng`, { enforceRole: false }, "PATCH")).status).toBe(403);
});

test("the examples of docs/classic/quota.md enforce a role, and set, show and remove a quota", async (context) => {
  need(context, "curlAndJq");
  const env = { MASTER: urls.master, MARATHON: urls.marathon, LOGIN: "admin:admin-pw" };
  const run = async (code = "false"): Promise<string> => (await runProgram("/bin/sh", ["-c", code], { env })).output;
  const [enforce, set, show, remove] = codeBlocks("classic/quota.md", "sh");
  const group = `${urls.marathon}/v2/groups/eng`;
  expect((await request("admin", group, { enforceRole: false }, "PATCH")).status).toBe(200);
  await run(enforce);
  expect(JSON.parse(await read("admin", group))).toMatchObject({ enforceRole: true });
  await run(set);
  expect(await run(show)).toContain('"mem":8192');
  await run(remove);
  expect(await run(show)).not.toContain('"mem":8192');
});

test("doctor accepts this cluster, and warns about a master without ACLs", async () => {
  const [port] = await freePorts(1);
  const open = start("mesos-master", ["--ip=127.0.0.1", "--no-hostname_lookup", `--port=${port}`, "--registry=in_memory"]);
  onTestFinished(async () => void (await open.stop()));
  const [admin, team] = await Promise.all([
    mesolite("admin", "doctor"),
    mesolite("eng", "doctor"),
    open.waitForOutput("leads at"),
  ]);
  expect(admin.status).toBe(0);
  expect(admin.output).toMatch(/^Authentication is enabled on: master, marathon, 1 agent.\nWarning: no volume is backed up.*\n$/);
  expect(team).toEqual({ status: 1, output: expect.stringMatching(/ACLs were not checked: .*view_flags/) as string });
  const { output } = await mesolite("admin", "doctor", `--master=http://127.0.0.1:${port}`);
  expect(output).toContain(`--acls is not set on master http://127.0.0.1:${port}. Any principal`);
});

test("after a master failover, a team finds the logs of its own crashed tasks, and no others", { timeout: 90_000 }, async () => {
  const shared = `${scratch.path}/shared`;
  mkdirSync(shared);
  chmodSync(shared, 0o777);
  const crashOnce = (name: string): string =>
    `mkdir ${shared}/${name} 2>/dev/null || { echo restarted; exec sleep 1000; }; echo ${name}-crash; exit 3`;
  const container = { name: "main", resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: crashOnce("pod") } } };
  await read("eng", `${urls.marathon}/v2/pods`, { id: "/eng/pod", user: users.eng, containers: [container] });
  await deploy("eng", { id: "/eng/app", cmd: crashOnce("app") });
  for (const id of ["/eng/app", "/eng/pod"])
    await eventually(`${id} has restarted`, async () => (await mesolite("eng", "logs", id)).output.includes("restarted"));
  const [, taskId = ""] = /mesolite: (\S+) of/.exec((await mesolite("eng", "logs", "/eng/app", "--previous")).output) ?? [];

  await daemons[0]?.stop("SIGKILL");
  daemons[0] = start("mesos-master", daemons[0]?.child.spawnargs.slice(1) ?? []);
  await eventually("the agent has reregistered", async () => (await read("admin", `${urls.master}/tasks`)).includes("eng_app"));
  expect(await read("admin", `${urls.master}/tasks`)).not.toContain("TASK_FAILED");
  const [app, pod, byId, admin, other] = await Promise.all([
    mesolite("eng", "logs", "/eng/app", "--previous"),
    mesolite("eng", "logs", "/eng/pod", "--previous", "--timestamps"),
    mesolite("eng", "logs", taskId),
    mesolite("admin", "logs", "/eng/app", "--previous"),
    mesolite("ops", "logs", "/eng/app", "--previous"),
  ]);
  for (const { output } of [app, byId, admin])
    expect(output).toMatch(/^app-crash\nmesolite: \S+\.1 of \/eng\/app failed .* ago: Command exited with status 3\n$/);
  expect(pod.output).toMatch(/^\d{4}-\S+Z pod-crash\nmesolite: \S+\.main\.1 of \/eng\/pod failed/);
  expect(other).toEqual({ status: 1, output: expect.stringContaining("not found") as string });
  const { id } = JSON.parse(await read("admin", `${urls.agent}/state`)) as { id: string };
  for (const url of [urls.agent, `${urls.marathon}/agents/${id}`, `${urls.master}/agents/${id}`])
    expect(await (await request("ops", `${url}/files/sandboxes`)).text()).not.toContain("eng_");
});
