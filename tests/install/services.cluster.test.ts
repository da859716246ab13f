/** Starts a cluster as the packaged services do, with every flag read from a file. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

test("mesos-init-wrapper and marathon read their flags from /etc and run a task", async () => {
  const scratch = scratchDir("services");
  const [master = 0, agent = 0, marathon = 0] = await freePorts(3);
  const files = {
    "default/mesos": `LOGS=${scratch.path}/log\nULIMIT="-n 4096"\nIP=127.0.0.1\n`,
    "default/mesos-master": `PORT=${master}\r\n`,
    "mesos-master/work_dir": `${scratch.path}/master\n`,
    "mesos-master/hostname": "127.0.0.1 \r\n",
    "mesos-slave/master": `127.0.0.1:${master}\n`,
    "mesos-slave/port": `${agent}\n`,
    "mesos-slave/work_dir": `${scratch.path}/agent\n`,
    "mesos-slave/runtime_dir": `${scratch.path}/run\n`,
    "mesos-slave/launcher": "posix\n",
    "mesos-slave/isolation": "posix/cpu,posix/mem\n",
    "mesos-slave/?no-hostname_lookup": "",
    "mesos-slave/attributes/rack": "north\n",
    "mesos-slave/resources/cpus": "3\n",
    "marathon/conf/master": `127.0.0.1:${master}\n`,
    "marathon/conf/http_port": `${marathon}\n`,
    "marathon/conf/http_address": "127.0.0.1\n",
    "marathon/conf/hostname": "127.0.0.1\n",
    "default/marathon": `MARATHON_DATA_DIR=${scratch.path}/marathon\n`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(scratch.path, "etc", name)), { recursive: true });
    writeFileSync(join(scratch.path, "etc", name), text);
  }
  const env = { MESOLITE_ETC: join(scratch.path, "etc") };
  const programs: Program[] = [];
  try {
    for (const [program, ...args] of [["mesos-init-wrapper", "master"], ["mesos-init-wrapper", "slave"], ["marathon"]] as const)
      programs.push(start(program, args, { env, cwd: scratch.path }));
    await programs[0]?.waitForOutput(`--port from PORT in ${scratch.path}/etc/default/mesos-master`);
    const app = { id: "/limit", cmd: "ulimit -n; sleep 300", cpus: 0.1, mem: 32, constraints: [["rack", "CLUSTER", "north"]] };
    const apps = `http://127.0.0.1:${marathon}/v2/apps`;
    await programs[2]?.waitForOutput(`127.0.0.1:${marathon}`);
    await json(apps, { method: "POST", body: app });
    await eventually("the task runs", async () => {
      const now = await json<{ app: { tasksRunning: number } }>(`${apps}//limit`);
      return now.app.tasksRunning === 1;
    });
    const { slaves } = await json<{ slaves: unknown[] }>(`http://127.0.0.1:${master}/slaves`);
    expect(slaves).toMatchObject([{ attributes: { rack: "north" }, resources: { cpus: 3 } }]);
    const told = await runProgram("mesolite", [
      ...["logs", "/limit", "--master", `http://127.0.0.1:${master}`, "--marathon", `http://127.0.0.1:${marathon}`],
    ]);
    expect(told.output).toContain("4096");
    await json(`${apps}//limit?force=true`, { method: "DELETE" });
    await eventually("the task has exited", async () => {
      const { tasks } = await json<{ tasks: { state: string }[] }>(`http://127.0.0.1:${master}/tasks`);
      return tasks.every(({ state }) => state === "TASK_KILLED");
    });
  } finally {
    for (const program of programs.toReversed()) await program.stop();
    scratch.remove();
  }
});

test("the error for an invalid value names its file", async () => {
  const scratch = scratchDir("services");
  try {
    mkdirSync(join(scratch.path, "mesos-master"));
    writeFileSync(join(scratch.path, "mesos-master/quorum"), "two\n");
    const { status, output } = await runProgram("mesos-init-wrapper", ["master"], { env: { MESOLITE_ETC: scratch.path } });
    expect(status).toBe(1);
    expect(output).toMatch(/--quorum: expected a whole number, got "two"[^]*--quorum from .*\/mesos-master\/quorum/);
  } finally {
    scratch.remove();
  }
});

test("a startup error is also written to the log, because the output may go to /dev/null", async () => {
  const scratch = scratchDir("services");
  try {
    const args = [`--log_dir=${scratch.path}`, `--work_dir=${scratch.path}`, "--zk=127.0.0.1:5050"];
    const { status, output } = await runProgram("mesos-master", args);
    expect(status).toBe(1);
    expect(output.match(/expected a ZooKeeper URL/g)).toHaveLength(1);
    expect(readFileSync(join(scratch.path, "mesos-master.WARNING"), "utf8")).toMatch(/^E.*expected a ZooKeeper URL/);
    expect((await runProgram("mesos-master", [...args, "--quiet"])).output).toMatch(/expected a ZooKeeper URL/);
  } finally {
    scratch.remove();
  }
});

test("the upstart command `start mesos-master` prints how to start the service", async () => {
  const { status, output } = await runProgram("start", ["mesos-master"]);
  expect(status).toBe(112);
  expect(output).toBe(
    'On this system, "start" is the Marathon launcher. To start the service, run: systemctl start mesos-master\n',
  );
});
