import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { createLogger, parseStoutFlags } from "@mesolite/runtime";
import { agentFlags } from "./flags.ts";
import { afterAll, expect, test } from "vitest";
import { agentOptionsFromFlags } from "./agent-options-from-flags.ts";
import { runtimeDirectory } from "./runtime-directory.ts";

const place = mkdtempSync(join(tmpdir(), "mesolite-flags-"));
afterAll(() => rmSync(place, { recursive: true, force: true }));

const nameOf = (flag: string) => flag.split("=", 1)[0];

async function optionsOf(...argv: readonly string[]) {
  const given = ["--master=127.0.0.1:5050", "--ip=127.0.0.1", `--work_dir=${place}/work`, `--runtime_dir=${place}/run`];
  const outcome = parseStoutFlags({
    program: "mesos-agent",
    specs: agentFlags,
    argv: [...given.filter((flag) => !argv.some((other) => nameOf(other) === nameOf(flag))), "--no-hostname_lookup", ...argv],
    env: {},
    readFile: () => "",
    version: "",
  });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return agentOptionsFromFlags(outcome.flags, createLogger({ program: "mesos-agent", quiet: true }));
}

test("accepts 0 as the limit of completed executors and rejects negative values", async () => {
  const flag = "--max_completed_executors_per_framework";
  expect((await optionsOf(`${flag}=0`)).core.maxCompletedExecutorsPerFramework).toBe(0);
  await expect(optionsOf(`${flag}=-1`)).rejects.toThrow(`agent: ${flag}=-1: expected 0 or more`);
});

test("reads the fault domain and the executor environment variables from the flags", async () => {
  const domain = { fault_domain: { region: { name: "eu" }, zone: { name: "1" } } };
  const options = await optionsOf(
    `--domain=${JSON.stringify(domain)}`,
    '--executor_environment_variables={"A":"1"}',
    "--disk_watch_interval=1secs",
  );
  expect(options.info.domain).toEqual(domain);
  expect(options.core.executorEnvironment).toEqual({ A: "1" });
  expect((await optionsOf()).info).not.toHaveProperty("domain");
});

test("passes the credential to the server and only the authentication timeouts to the core", async () => {
  const file = `${place}/credential`;
  writeFileSync(file, '{"principal":"agent","secret":"s3cret"}', { mode: 0o600 });
  const waits = [
    "--authentication_backoff_factor=2secs",
    "--authentication_timeout_min=3secs",
    "--authentication_timeout_max=9secs",
  ];
  const { credential, core, flagTexts } = await optionsOf(
    `--credential=${file}`,
    "--authenticatee=com_example_kerberos",
    ...waits,
  );
  expect(credential).toEqual({ principal: "agent", secret: "s3cret" });
  expect(core.authentication).toEqual({ backoffFactorMs: 2_000, timeoutMinMs: 3_000, timeoutMaxMs: 9_000 });
  expect(JSON.stringify([core, [...flagTexts]])).not.toContain("s3cret");
  expect((await optionsOf()).core).not.toHaveProperty("authentication");
  const short = optionsOf(`--credential=${file}`, "--authentication_timeout_max=1secs");
  await expect(short).rejects.toThrow("agent: --authentication_timeout_max: expected at least --authentication_timeout_min");
  writeFileSync(file, "agent s3cret\nother s3cret2");
  await expect(optionsOf(`--credential=${file}`)).rejects.toThrow(/^(?!.*s3cret).*expected one credential, found 2\. /);
});

test("falls back to a writable runtime directory for an unprivileged user", () => {
  const runtimeDir = (canWrite: boolean, given?: string) => runtimeDirectory(given, "/var/run/mesos", () => canWrite);
  expect(runtimeDir(true)).toBe("/var/run/mesos");
  expect(runtimeDir(false)).toBe(join(tmpdir(), "mesos/runtime"));
  expect(runtimeDir(false, "/var/run/other")).toBe("/var/run/other");
});

test.each([
  ["--work_dir=", "agent: --work_dir is empty: specify a directory"],
  ["--gc_disk_headroom=10", "expected a fraction from 0.0 to 1.0"],
  ["--gc_disk_headroom=-0.1", "expected a fraction from 0.0 to 1.0"],
  ["--disk_watch_interval=0secs", "expected 1secs or more"],
  ["--container_disk_watch_interval=10ms", "agent: --container_disk_watch_interval=10ms: expected 1secs or more"],
  ["--cgroups_pids_limit=many", "expected the maximum number of processes per container, such as 4096, or a percentage"],
  ["--cgroups_io_limit=fast", "expected limits such as wbps=50MB,riops=1000"],
  ["--domain={}", "agent: --domain: 'fault_domain' is missing"],
  ["--executor_environment_variables=A=1", "expected JSON such as"],
  ['--executor_environment_variables={"A":1}', "with strings as values"],
])("rejects %s", async (flag, message) => {
  await expect(optionsOf(flag)).rejects.toThrow(message);
});

test("puts the executor socket, if enabled, in the runtime directory unless a location is set", async () => {
  const on = "--http_executor_domain_sockets";
  expect((await optionsOf()).core.domainSocket).toBeUndefined();
  expect((await optionsOf(on)).core.domainSocket).toBe(`${place}/run/agent.sock`);
  expect((await optionsOf(on, "--domain_socket_location=/a.sock")).core.domainSocket).toBe("/a.sock");
  await expect(optionsOf(on, `--domain_socket_location=/${"x".repeat(107)}`)).rejects.toThrow("at most 107 bytes");
  await expect(optionsOf(on, "--domain_socket_location=systemd:x")).rejects.toThrow("expected an absolute path");
});

test("resolves a relative runtime directory to an absolute path", async () => {
  const options = await optionsOf(`--runtime_dir=${relative(process.cwd(), `${place}/run`)}`);
  expect(options.runtimeDir).toBe(`${place}/run`);
});

test("parses container bandwidth rates as bytes per second or auto", async () => {
  const flags = ["--egress_rate_per_cpu=auto", "--ingress_rate_per_cpu=1MB", "--egress_ceil_limit=2MB", "--eth0_name=eth1"];
  const { name, rules } = (await optionsOf(...flags, "--no-ingress_isolate_existing_containers")).isolation.link;
  expect([name, rules.egress.perCpu, rules.egress.ceiling, rules.ingress.perCpu]).toEqual(["eth1", "auto", 2 ** 21, 2 ** 20]);
  expect(rules.isolateExisting).toBe(false);
  await expect(optionsOf("--ingress_rate_per_cpu=much")).rejects.toThrow(
    "--ingress_rate_per_cpu=much: expected bytes per second",
  );
});

function loggerModule(parameters: Readonly<Record<string, string>>): string {
  const name = "org_apache_mesos_LogrotateContainerLogger";
  const modules = [{ name: "other" }, { name, parameters: Object.entries(parameters).map(([key, value]) => ({ key, value })) }];
  return JSON.stringify({ libraries: [{ file: "/usr/lib/logger.so", modules }] });
}

test("the logrotate module's parameters come from --modules or --modules_dir, and the sandbox logger turns rotation off", async () => {
  const text = loggerModule({ max_stderr_size: "1MB", logrotate_stdout_options: "rotate 2", environment_variable_prefix: "L_" });
  mkdirSync(`${place}/modules`);
  writeFileSync(`${place}/modules/logger.json`, text);
  const rotation = { stdout: { maxBytes: 10 * 2 ** 20, rotatedFiles: 2 }, stderr: { maxBytes: 2 ** 20, rotatedFiles: 9 } };
  for (const flag of [`--modules=${text}`, `--modules_dir=${place}/modules`])
    expect((await optionsOf(flag)).containerLogger).toEqual({ rotation, variablePrefix: "L_" });
  expect((await optionsOf("--container_logger=sandbox")).containerLogger).toBe("sandbox");
});

test.each([
  [loggerModule({ max_stdout_size: "1KB" }), "agent: --modules: max_stdout_size: expected a size of at least 4KB"],
  ['{"libraries": 3}', "agent: --modules: expected JSON such as"],
])("fails to start with --modules=%s", async (text, message) => {
  const logger = "--container_logger=org_apache_mesos_LogrotateContainerLogger";
  await expect(optionsOf(logger, `--modules=${text}`)).rejects.toThrow(message);
});
