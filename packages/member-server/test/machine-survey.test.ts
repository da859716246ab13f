import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { flag } from "@mesolite/base/flags";
import { nodeDisk, openEmbeddedStore } from "@mesolite/coordination";
import { assignSubnets, type ClusterState, newNetwork, subnetOf } from "@mesolite/membership";
import { refuseAdopted } from "@mesolite/service/adoption-mark";
import { AgentInfo } from "@mesolite/wire";
import { expect, onTestFinished, test } from "vitest";
import { splitCommandLine } from "../../machine-setup/src/adopt/machine/daemon-command.ts";
import {
  carriedFlags,
  refuseUnmanaged,
  restartDaemons,
  stopDaemons,
  surveyLines,
  surveyMachine,
  takeOverMachine,
} from "../../machine-setup/src/adopt/machine/index.ts";
import type { SurveyRequest } from "../../machine-setup/src/adopt/machine/machine-survey.ts";
import { rangeWithSubnet } from "../../machine-setup/src/adopt/machine/up-network.ts";
import { Systemd } from "../src/components/systemd.ts";
import { adoptedAgent } from "../src/machine/adopted-agent.ts";
import { layoutOf } from "../src/machine/layout.ts";
import { volumeDirs } from "../../machine-setup/src/setup/local-data.ts";

const rows = (type: "string" | "path" | "toggle", names: string) =>
  names.split(" ").map((name) => flag(name, type, undefined, ""));
const daemons: SurveyRequest["daemons"] = [
  { name: "master", flags: [...rows("string", "zk port"), ...rows("path", "work_dir")] },
  {
    name: "agent",
    flags: [...rows("string", "master port resources attributes docker_config"), ...rows("path", "work_dir hadoop_home")],
  },
  {
    name: "marathon",
    flagSyntax: "marathon",
    flags: [...rows("string", "master http_credentials mesos_role mesos_user"), ...rows("toggle", "spread")],
  },
];

/** A machine with its own /proc and systemctl. Its pids are above the kernel's limit, so no signal can reach a real process. */
function machine() {
  const root = mkdtempSync(join(tmpdir(), "survey-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const create = (path: string): string => (mkdirSync(dirname(join(root, path)), { recursive: true }), join(root, path));
  const write = (path: string, text = ""): void => writeFileSync(create(path), text, { mode: 0o755 });
  symlinkSync("host", create("proc/self/ns/net"));
  write("systemctl", `#!/bin/sh\nif [ $1 = show ]; then cat ${root}/units; else echo "$@" >> ${root}/calls; fi`);
  let pid = 5_000_000;
  const run = (
    line: string,
    { env = "", exe = "node", net = "host", uid = process.getuid?.(), parent = 1, unit = "ssh" } = {},
  ) => {
    const dir = `proc/${++pid}`;
    const status = `PPid:\t${parent}\nUid:\t${uid}\n`;
    for (const [name, text] of Object.entries({
      cmdline: `${line}\0\0`,
      environ: env,
      status,
      cgroup: `0::/system.slice/${unit}.service`,
    }))
      write(`${dir}/${name}`, text);
    for (const [name, target] of Object.entries({ "ns/net": net, exe, cwd: root })) symlinkSync(target, create(`${dir}/${name}`));
    return pid;
  };
  const addAgent = async (path: string): Promise<void> => {
    const store = await openEmbeddedStore({ disk: nodeDisk(), dir: create(`${path}/meta`) });
    const attributes = [{ name: "rack", type: "TEXT", text: { value: "r1" } }] as const;
    await store.commit([
      { key: "agent/info", value: AgentInfo.encode({ id: { value: path }, hostname: "db1", port: 6000, attributes }) },
    ]);
    await store.close();
  };
  const runTask = (workDir: string): number => {
    write(`run/containers/c${pid}/owner`, join(root, workDir));
    return run(`/bin/sh\0${root}/run/containers/c${pid}/launch.1`, { exe: "dash" });
  };
  const request: SurveyRequest = {
    layout: layoutOf(`${root}/machine`),
    systemd: new Systemd(root, `${root}/systemctl`),
    procDir: `${root}/proc`,
    flags: { agent: [`--docker_socket=${root}/none`] },
    daemons,
    report: () => {},
  };
  return { root, write, run, addAgent, runTask, request };
}

test.each([
  ["/my bin/mesolite up --dir a b -- --x=1", ["/my bin/mesolite", "up", "--dir=a b", "--", "--x=1"]],
  ['mesos-agent --a={"k":"x --y"} --b=c"d --e', ["mesos-agent", '--a={"k":"x --y"}', '--b=c"d', "--e"]],
  ["marathon --master m:1 -Dk=v --ha", ["marathon", "--master=m:1", "-Dk=v", "--ha"]],
])("the title %s is split into its arguments", (title, words) => expect(splitCommandLine(title)).toEqual(words));

test("flags come from arguments and variables, and the plan shows no secret", async () => {
  const { root, run, addAgent, request } = machine();
  await addAgent("work");
  const env = 'MESOS_attributes=machine:x;rack:a\0MESOS_PORT=1\0MESOS_DOCKER_CONFIG={"auth":"s3cret"}';
  run("/bin/mesos-slave --master=zk://u:s3cret@z:2181/m --work_dir=work --hadoop_home=my hadoop --port=2", { env });
  run("node\0/bin/start\0--master\0m\0--http_credentials\0u:s3cret\0--mesos_role\0old\0--disable_spread");
  const survey = await surveyMachine(request);
  expect(survey).toMatchObject({ problems: [], agent: { id: "work", workDir: `${root}/work` } });
  const { flags, lines } = carriedFlags(survey, { daemons, flags: { marathon: ["--mesos_role=new"] } });
  expect(flags).toEqual({
    agent: ["--port=2", "--attributes=rack:a", '--docker_config={"auth":"s3cret"}', `--hadoop_home=${root}/my hadoop`],
    marathon: ["--mesos_role=new", "--disable_spread"],
  });
  expect(lines).toContain("Flags of marathon that are replaced: --master --http_credentials --mesos_role");
  expect([...lines, ...surveyLines(survey), ...survey.notes].join()).not.toContain("s3cret");
});

test("containers, tasks, managed daemons and a ZooKeeper alone are no obstacle", async () => {
  const { run, addAgent, runTask, request } = machine();
  await addAgent("machine/agent");
  run("mesos-master", { net: "other" });
  run("marathon --master m", { env: "MESOS_SANDBOX=/s" });
  run("marathon --master m", { parent: runTask("machine/agent") });
  run("mesolite-proxy", { env: "LIBPROCESS_SSL_KEY_FILE=/m/private/machine.key" });
  run("less\0mesos-master", { exe: "less" });
  run("java\0org.apache.zookeeper.server.quorum.QuorumPeerMain\0zoo.cfg", { exe: "java" });
  await refuseUnmanaged(request);
  const pid = run("mesolite-proxy");
  await expect(refuseUnmanaged(request)).rejects.toThrow(`the proxy (process ${pid})`);
  await refuseUnmanaged({ ...request, ip: "127.0.3.1" });
});

test.each([
  ["an Apache master", "/usr/sbin/mesos-master\0--port=1", { exe: "mesos-master" }, "migration.md"],
  ["the original Marathon", "java\0mesosphere.marathon.Main", { exe: "java" }, "migration.md"],
  ["another user's master", "mesos-master --work_dir=/w", { uid: 54_321 }, "add --adopt-dir /w"],
  ["a newer master", "mesos-master --unknown", {}, "does not accept"],
])("%s is noticed, but not adopted", async (_, line, options, problem) => {
  const { run, request } = machine();
  run(line, options);
  expect((await surveyMachine(request)).problems.join()).toContain(problem);
  await expect(refuseUnmanaged(request)).rejects.toThrow("Nothing was changed");
});

test("another user's variables never reach the shell that reads /etc/default", async () => {
  const { run, request } = machine();
  run("marathon", { uid: 54_321, env: "MESOLITE_ETC=/home/x\0MARATHON_ZK=z" });
  const seen: unknown[] = [];
  const read = (_: string, env: unknown) => (seen.push(env), { args: [], env: {} });
  await surveyMachine({ ...request, settingFiles: { read, assignUpFlags: () => ({}) } });
  expect(seen).toEqual([{ MARATHON_ZK: "" }]);
});

test("a stopped agent is found through its task, taken over and released", async () => {
  const { root, write, addAgent, runTask, request } = machine();
  for (const name of ["one", "two"]) await addAgent(name).then(() => runTask(name));
  write("two/volumes/roles/db/v/file");
  expect((await surveyMachine(request)).problems.join()).toContain("Choose with --adopt-dir");
  const survey = await surveyMachine(request, `${root}/two`);
  expect(survey.daemons).toMatchObject([{ flags: { port: "6000", attributes: "rack:r1", runtime_dir: `${root}/run` } }]);
  for (let i = 0; i < 2; i++) await takeOverMachine(survey, request);
  expect(adoptedAgent(request.layout)).toMatchObject({ hostname: "db1", boot: { runtimeDir: `${root}/run` } });
  expect(volumeDirs(request.layout.workDir("agent"))).toHaveLength(1);
  expect(() => refuseAdopted("agent", `${root}/two/meta`)).toThrow(request.layout.dir);
  await restartDaemons(survey, request);
  expect(await surveyMachine(request, `${root}/two`)).toEqual(survey);
  await takeOverMachine({ ...survey, bootId: "earlier" }, request);
  expect(adoptedAgent(request.layout)).toMatchObject({ workDir: `${root}/two`, boot: undefined });
});

test("the tasks of an adopted agent are noticed again if its machine's directory is lost", async () => {
  const { addAgent, runTask, request } = machine();
  await addAgent("work");
  const pid = runTask("work");
  await takeOverMachine(await surveyMachine(request), request);
  await refuseUnmanaged(request);
  rmSync(request.layout.dir, { recursive: true });
  await expect(refuseUnmanaged(request)).rejects.toThrow(`process ${pid}`);
  expect((await surveyMachine(request)).problems).toEqual([]);
});

test("an `up` is adopted only if at most one agent is in use", async () => {
  const { write, addAgent, runTask, request } = machine();
  for (const name of ["master", "marathon"]) write(`up/${name}/file`);
  for (const name of ["up/agent-1", "up/agent-2"]) await addAgent(name);
  runTask("up/agent-2");
  expect(await surveyMachine(request)).toMatchObject({
    problems: [],
    agent: { id: "up/agent-2" },
    retiredAgentIds: ["up/agent-1"],
  });
  runTask("up/agent-1");
  expect((await surveyMachine(request)).problems.join()).toContain("2 agents have tasks or volumes");
});

test("only a daemon's own unit is stopped, and it can be restored", async () => {
  const { root, write, run, request } = machine();
  const pid = run("marathon --master m", { unit: "apps", uid: 54_321 });
  run("mesos-master");
  write("units", `Id=apps.service\nMainPID=${pid}\nUnitFileState=enabled\n\nId=ssh.service\nMainPID=7\n`);
  const survey = await surveyMachine(request);
  expect(carriedFlags(survey, request).flags.marathon).toEqual(["--mesos_user=54321"]);
  await stopDaemons(survey, ["master", "marathon"], request);
  const dropIn = `${root}/apps.service.d/zz-mesolite-adopted.conf`;
  expect(readFileSync(dropIn, "utf8")).toContain("KillMode=process");
  expect(await restartDaemons(survey, request)).toEqual([expect.stringContaining("Start the master")]);
  expect(existsSync(dropIn)).toBe(false);
  const calls = readFileSync(`${root}/calls`, "utf8").match(/.*\.service/g);
  expect(calls).toEqual(["disable --quiet", "stop", "enable --quiet", "start"].map((verb) => `${verb} apps.service`));
});

test.each(["10.191.252.0/22", "10.50.2.0/23", "192.168.7.0/24"])("the first machine keeps the subnet %s", (subnet) => {
  const network = { ...newNetwork, ...rangeWithSubnet(subnet, ["192.168.100.0/24"]) };
  const state = assignSubnets({ network, machines: [{ link: {} }] } as unknown as ClusterState);
  expect(state.machines.map((one) => subnetOf(state, one))).toEqual([subnet]);
});

test("a subnet cannot be kept if its range is in use", () => {
  expect(rangeWithSubnet("10.191.0.0/22", ["10.170.0.0/24"])).toBeUndefined();
});
