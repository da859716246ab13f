import { createLogger, parseStoutFlags } from "@mesolite/runtime";
import { expect, test, vi } from "vitest";
import { agentFlags } from "./flags.ts";
import { builtInModules, modulesFlag } from "./modules-flag.ts";
import { oversubscriptionFlags } from "./oversubscription-flags.ts";

const { resource_estimator: fixed, qos_controller: load } = builtInModules;

const warn = vi.fn<(message: string) => void>();

function configOf(...given: readonly string[]) {
  const argv = ["--master=127.0.0.1:5050", "--work_dir=/unused", ...given];
  const outcome = parseStoutFlags({ program: "mesos-agent", specs: agentFlags, argv, env: {}, readFile: () => "", version: "" });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  const log = { ...createLogger({ program: "mesos-agent", quiet: true }), warn };
  return oversubscriptionFlags(outcome.flags, modulesFlag(outcome.flags, log), log);
}

function modules(declared: Readonly<Record<string, Readonly<Record<string, string>>>>): string {
  const list = Object.entries(declared).map(([name, values]) => ({
    name,
    parameters: Object.entries(values).map(([key, value]) => ({ key, value })),
  }));
  return `--modules=${JSON.stringify({ libraries: [{ file: "/usr/lib/module.so", modules: list }] })}`;
}

test("oversubscription is off by default, and with native modules", () => {
  expect(configOf()).toBeUndefined();
  expect(configOf("--resource_estimator=com_example_Estimator", "--qos_controller=com_example_Controller")).toBeUndefined();
});

test("an unknown estimator does not prevent the start, and the warning lists the valid values", () => {
  expect(configOf("--resource_estimator=usge")).toBeUndefined();
  expect(warn).toHaveBeenLastCalledWith(
    expect.stringMatching(`=usge: unknown estimator, .* The valid values are "usage" and "${fixed}"`),
  );
});

test("one flag enables the usage estimator", () => {
  expect(configOf("--resource_estimator=usage")).toMatchObject({
    estimator: { kind: "usage", margin: 0.2 },
    reportIntervalMs: 15_000,
    minEvictionIntervalMs: 0,
  });
});

test("the modules of Apache Mesos take their parameters from --modules", () => {
  const declared = modules({ [fixed]: { resources: "cpus:14" }, [load]: { load_threshold_5min: "6" } });
  expect(configOf(`--resource_estimator=${fixed}`, `--qos_controller=${load}`, declared)).toMatchObject({
    estimator: { kind: "fixed", resources: [{ name: "cpus", scalar: { value: 14 }, revocable: {} }] },
    loadThresholds: { fiveMinutes: 6, fifteenMinutes: Infinity },
  });
});

test.each([
  [[`--resource_estimator=${fixed}`], 'the parameter "resources" is missing'],
  [[`--resource_estimator=${fixed}`, "--modules={"], "--modules: expected JSON"],
  [[`--resource_estimator=${fixed}`, modules({ [fixed]: { resources: "cpus:-1" } })], "resources: "],
  [[`--resource_estimator=${fixed}`, modules({ [fixed]: { resources: "gpus:1" } })], "cannot be oversubscribed"],
  [[`--resource_estimator=${fixed}`, modules({ [fixed]: { resources: "ports:[1-2]" } })], "cannot be oversubscribed"],
  [[`--qos_controller=${load}`], "set the parameter load_threshold_5min"],
  [[`--qos_controller=${load}`, modules({ [load]: { load_threshold_15min: "high" } })], "expected a non-negative number"],
  [["--resource_estimator=usage", "--oversubscribed_resources_interval=0secs"], "expected at least 100ms"],
  [["--resource_estimator=usage", "--revocable_cpu_margin=20"], "a fraction from 0.05 to 0.95"],
  [["--revocable_cpu_margin=20"], "a fraction from 0.05 to 0.95"],
])("rejects %j", (argv, message) => {
  expect(() => configOf(...argv)).toThrow(message);
});
