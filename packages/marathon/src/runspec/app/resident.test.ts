import { describe, expect, it } from "vitest";
import { defaultConfig, type MarathonConfig } from "../../config.ts";
import type { App } from "./app.ts";
import { appToJson } from "./app-json.ts";
import { inCurrentFormat, newApp, readRawApp, updatedApp } from "./read-app.ts";
import { validateApp } from "./validate-app.ts";
import { validateResidentUpdate } from "./validate-resident.ts";

const data = { containerPath: "data", mode: "RW", persistent: { size: 10 } };

function definition(volume: unknown = data, more: Record<string, unknown> = {}): Record<string, unknown> {
  return { id: "/db", cmd: "x", container: { type: "MESOS", volumes: [volume] }, ...more };
}

function read(json: unknown, config: MarathonConfig = defaultConfig): App {
  const raw = readRawApp(json);
  const app = raw.ok ? newApp(raw.value, "/", config, "2026-01-31T08:05:09.250Z", new Map()) : raw;
  if (!app.ok) throw new Error(JSON.stringify(app.error));
  return app.value;
}

function problems(json: unknown, defaultRole = "*"): string[] {
  const found = validateApp(read(json, { ...defaultConfig, mesosRole: defaultRole }), { enableFeatures: [], defaultRole });
  return found.map(({ path }) => path);
}

describe("an app with a persistent volume", () => {
  it("is valid without any other setting", () => {
    expect(problems(definition())).toEqual([]);
    expect(problems(definition(data, { id: "/g/db" }))).toEqual([]);
    expect(problems(definition(), "marathon")).toEqual([]);
  });

  it.each([
    ["its own name", "/db", defaultConfig, "db"],
    ["the name of its top-level group", "/g/sub/db", defaultConfig, "g"],
    ["Marathon's", "/g/db", { ...defaultConfig, mesosRole: "marathon" }, "marathon"],
  ])("defaults its role to %s", (_, id, config, role) => {
    expect(read(definition(data, { id }), config).role).toBe(role);
  });

  it("accepts unreserved resources regardless of the default for other apps", () => {
    const config: MarathonConfig = { ...defaultConfig, mesosRole: "r", acceptedResourceRolesDefaultBehavior: "reserved" };
    expect(read(definition(), config).acceptedResourceRoles).toEqual(["*"]);
    expect(read({ id: "/a", cmd: "x" }, config).acceptedResourceRoles).toEqual(["r"]);
  });

  it("is unchanged after a JSON round trip, from a client or from the store", () => {
    const app = read(definition(data, { residency: { taskLostBehavior: "relaunch_after_timeout" } }));
    expect(app.residency).toEqual({ taskLostBehavior: "RELAUNCH_AFTER_TIMEOUT", relaunchEscalationTimeoutSeconds: 3600 });
    expect(read({ ...appToJson(app), version: undefined })).toEqual(app);
    expect(inCurrentFormat(app)).toEqual(app);
  });
});

describe("an update", () => {
  const before = read(definition());
  const problemsOf = (change: Record<string, unknown>, app = before): string[] => {
    const raw = readRawApp(change);
    if (!raw.ok) throw new Error(JSON.stringify(raw.error));
    return validateResidentUpdate(app, updatedApp(app, raw.value, defaultConfig, "2", new Map())).map(({ path }) => path);
  };

  it.each([
    ["the command", { cmd: "y", env: { A: "1" }, instances: 7 }],
    ["the resources of a task", { cpus: 2, mem: 512, disk: 100 }],
    ["other volumes", { container: { type: "MESOS", volumes: [{ containerPath: "/etc", hostPath: "/etc" }, data] } }],
  ])("may change %s", (_, change) => {
    expect(problemsOf(change)).toEqual([]);
  });

  it("may add a persistent volume to an app that has none, and change its role then", () => {
    const plain = read({ id: "/db", cmd: "x" });
    expect(problemsOf({ role: "db", container: { type: "MESOS", volumes: [data] } }, plain)).toEqual([]);
  });
});
