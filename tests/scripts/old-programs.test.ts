import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { repository, runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

const { bin } = JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as { bin: Record<string, string> };

// Checks the program names that documentation, playbooks and cron jobs call. `mesos-tools.cluster.test.ts` tests their arguments.
test.each([
  ...["mesos-resolve", "mesos-ps", "mesos-cat", "mesos-tail", "mesos-local", "mesos-execute", "mesos-init-wrapper"],
  ...["mesos-daemon.sh", "mesos-master.sh", "mesos-agent.sh", "mesos-slave.sh", "mesos-local.sh"],
])("the Mesos program %s exists", async (name) => {
  const { status, output } = await runProgram(join(repository, bin[name] ?? `no ${name}`), ["--version"]);
  expect([status, output]).toEqual([0, expect.stringMatching(/\d+\.\d+\.\d+/)]);
});

test.each([
  ["mesos-init-wrapper", ["master"], "mesos-master/quorum"],
  ["mesos-init-wrapper", ["slave"], "mesos-slave/port"],
  ["marathon", [], "marathon/conf/http_port"],
])("%s %j reads its flags from /etc", async (program, args, file) => {
  const etc = scratchDir("etc");
  onTestFinished(() => etc.remove());
  const path = join(etc.path, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, "many\n");
  const { output } = await runProgram(program, args, { env: { MESOLITE_ETC: etc.path } });
  expect(output).toMatch(/expected a whole number, got "many"/);
  expect(output).toContain(` from ${path}`);
});

test.each(["mesos-agent", "mesos-slave"])("the log files of %s are named after it", async (name) => {
  const logs = scratchDir("logs");
  onTestFinished(() => logs.remove());
  // The agent exits immediately because it cannot create its work directory.
  await runProgram(name, ["--master=127.0.0.1:1", "--work_dir=/proc/nope", `--log_dir=${logs.path}`]);
  expect(readdirSync(logs.path).toSorted()).toEqual([`${name}.INFO`, `${name}.WARNING`]);
});
