import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { processWorld } from "../../test/process-world.ts";
import { executorsSlice } from "./executors-slice.ts";

let directory = "";
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "slice-"))));
afterEach(() => rmSync(directory, { recursive: true }));

/** Creates a fake systemd host with the given cgroup files. */
function machine(...files: readonly string[]) {
  const calls: string[] = [];
  for (const file of ["run/x", ...files]) mkdirSync(join(directory, file, ".."), { recursive: true });
  for (const file of files) writeFileSync(join(directory, file), "");
  const places = { runtimeDirectory: `${directory}/run`, hierarchy: `${directory}/cgroup`, root: "mesos" };
  return { calls, places: { ...places, systemctl: (args: readonly string[]) => void calls.push(args.join(" ")) } };
}

test.each([
  ["v1", ["cgroup/systemd/cgroup.procs"], ["systemd/"]],
  ["v1 and v2 (hybrid)", ["cgroup/systemd/cgroup.procs", "cgroup/unified/cgroup.procs"], ["systemd/", "unified/"]],
  ["v2", ["cgroup/cgroup.controllers"], [""]],
])("with cgroup %s, tasks get their own slice", (_, files, roots) => {
  const { calls, places } = machine(...files);
  const joined = roots.map((root) => `${directory}/cgroup/${root}mesos_executors.slice/cgroup.procs`);
  expect(executorsSlice(places)).toEqual({ ok: true, value: joined });
  expect(calls).toEqual(["daemon-reload", "start mesos_executors.slice mesos_executors.service"]);
  expect(existsSync(`${directory}/run/mesos_executors.slice`)).toBe(true);
});

test.each([
  ["mesos", ["mesos_executors.slice", "mesos"]],
  ["/", ["mesos_executors.slice"]],
])("with --cgroups_root=%s, a shutdown signals only the cgroups of tasks", (root, cgroups) => {
  executorsSlice({ ...machine("cgroup/cgroup.controllers").places, root });
  const words = cgroups.map((name) => `"${directory}/cgroup/${name}"`).join(" ");
  expect(readFileSync(`${directory}/run/mesos_executors.service`, "utf8")).toContain(`"sh" ${words}\n`);
});

test("keeps the operator's unit file, succeeds without systemd, and fails if systemctl fails", () => {
  const { places, calls } = machine("cgroup/systemd/cgroup.procs", "run/mesos_executors.slice");
  executorsSlice(places);
  expect(readFileSync(`${directory}/run/mesos_executors.slice`, "utf8")).toBe("");
  calls.length = 0;
  expect(executorsSlice({ ...places, runtimeDirectory: `${directory}/none` })).toEqual({ ok: true, value: [] });
  expect(calls).toEqual([]);
  const systemctl = (): never => {
    throw new Error("Access denied\n");
  };
  expect(executorsSlice({ ...places, systemctl })).toEqual({ ok: false, error: "Access denied" });
});

test("a task's processes start in the slice, and a slice that cannot be joined does not fail the task", async () => {
  const slice = `${directory}/procs`;
  const world = processWorld({ switchUser: false, outlivingCgroups: [`${directory}/gone/cgroup.procs`, slice] });
  const containerizer = await world.make();
  try {
    const spec = world.command("cat $SLICE", { environment: { SLICE: slice } });
    const ended = new Promise((resolve) => containerizer.onExit(resolve));
    expect(await containerizer.launch(spec, 1)).toMatchObject({ kind: "started" });
    expect(await ended).toMatchObject({ exit: { kind: "exited", code: 0 } });
    expect(readFileSync(`${spec.sandboxDir}/stdout`, "utf8")).toMatch(/^\d+\n$/);
    await containerizer.destroy(spec.containerId);
  } finally {
    await containerizer.close();
    world.remove();
  }
});
