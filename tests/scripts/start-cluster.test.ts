// Tests mesos-start-cluster.sh and its aliases. A stub replaces ssh, so no machine is contacted.
import { chmodSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { repository, runProgram } from "../support/program.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-start-cluster-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const env = { MESOS_DEPLOY_DIR: directory, PATH: `${directory}:${process.env["PATH"]}` };

writeFileSync(join(directory, "ssh"), `#!/bin/sh\necho "$*" >>${directory}/asked\n`);
chmodSync(join(directory, "ssh"), 0o755);
writeFileSync(join(directory, "masters"), "m1\r\n#m2\r\n");
writeFileSync(join(directory, "slaves"), "a1\r\ra2\n");
writeFileSync(join(directory, "mesos-deploy-env.sh"), 'SSH_OPTS="-o ConnectTimeout=2"\n');

/**
 * Runs the script through a symlink with this name, as npm installs it.
 * @returns the output and the sorted ssh invocations
 */
async function call(name: string, args: readonly string[] = []): Promise<{ readonly output: string; readonly asked: string[] }> {
  writeFileSync(join(directory, "asked"), "");
  symlinkSync(join(repository, "bin/mesos-start-cluster.sh"), join(directory, name));
  const { status, output } = await runProgram(join(directory, name), args, { env });
  expect(status).toBe(0);
  return { output, asked: readFileSync(join(directory, "asked"), "utf8").trimEnd().split("\n").toSorted() };
}

const start = (machine: string, program: string): string =>
  `-o ConnectTimeout=2 ${machine} mesos-daemon.sh ${program} </dev/null >/dev/null`;

test("starts the whole cluster except for machines that are commented out", async () => {
  const { output, asked } = await call("mesos-start-cluster.sh");
  expect(asked).toEqual([start("a1", "mesos-slave"), start("a2", "mesos-slave"), start("m1", "mesos-master")]);
  expect(output).toMatch(/^Starting mesos-master on m1\n[^]*Everything's started!\n$/);
});

test("starts or stops part of the cluster, depending on the script name", async () => {
  expect((await call("mesos-start-agents.sh")).asked).toEqual([start("a1", "mesos-agent"), start("a2", "mesos-agent")]);
  expect((await call("mesos-stop-masters.sh", ["-s"])).asked).toEqual(["-o ConnectTimeout=2 m1 sudo pkill -x mesos-master"]);
});

test("names the file to create if the machine list is missing", async () => {
  const none = join(directory, "none");
  const { status, output } = await runProgram("mesos-start-cluster.sh", [], { env: { ...env, MESOS_DEPLOY_DIR: none } });
  expect([status, output]).toEqual([1, expect.stringContaining(`${none}/masters`)]);
});
