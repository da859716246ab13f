import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { arrangeVolumes } from "./arrange-volumes.ts";

function place() {
  const root = mkdtempSync(join(tmpdir(), "volumes-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const path = join(root, "roles", "web", "data");
  const to = join(root, "destroyed", "1");
  const make = { kind: "make", id: "m", path } as const;
  const remove = { kind: "remove", id: "r", path, to, isMount: false } as const;
  return { root, path, to, make, remove };
}

it("creates a volume, and moves it aside with its data on removal", () => {
  const { path, to, make, remove } = place();
  expect(arrangeVolumes([make])).toEqual({ done: ["m"], problems: [] });
  writeFileSync(join(path, "file"), "data");
  arrangeVolumes([make]);
  expect(readFileSync(join(path, "file"), "utf8")).toBe("data");
  expect(arrangeVolumes([remove])).toEqual({ done: ["r"], problems: [] });
  expect(existsSync(path)).toBe(false);
  expect(readdirSync(to)).toEqual(["file"]);
});

it("leaves a newer volume with the same name alone when steps are repeated", () => {
  const { path, make, remove } = place();
  const steps = [remove, { ...make, id: "n" }];
  arrangeVolumes(steps); // There was no volume to remove.
  writeFileSync(join(path, "file"), "new data");
  arrangeVolumes(steps);
  expect(readdirSync(path)).toEqual(["file"]);
});

it("empties a MOUNT volume and keeps its mount point", () => {
  const { root, remove } = place();
  const path = join(root, "disk");
  const to = join(path, ".destroyed-1");
  mkdirSync(path);
  writeFileSync(join(path, "file"), "data");
  const steps = [{ ...remove, path, to, isMount: true }];
  arrangeVolumes(steps);
  expect(readdirSync(path)).toEqual([".destroyed-1"]);
  expect(readdirSync(to)).toEqual(["file"]);
  writeFileSync(join(path, "file"), "new data");
  arrangeVolumes(steps);
  expect(readdirSync(path)).toEqual([".destroyed-1", "file"]);
});

it("resumes emptying a disk after a crash", () => {
  const { root, remove } = place();
  const path = join(root, "disk");
  const to = join(path, ".destroyed-1");
  mkdirSync(path);
  for (const name of ["a", "b"]) writeFileSync(join(path, name), "data");
  const steps = [{ ...remove, path, to, isMount: true }];
  const moved: string[] = [];
  const crash = (from: string, to: string) => {
    if (moved.push(from) > 1) throw new Error("crash");
    renameSync(from, to);
  };
  expect(arrangeVolumes(steps, { rename: crash as typeof renameSync }).problems).toEqual(["crash"]);
  expect(arrangeVolumes(steps)).toEqual({ done: ["r"], problems: [] });
  expect(readdirSync(path)).toEqual([".destroyed-1"]);
  expect(readdirSync(to)).toEqual(["a", "b"]);
});

it("reports failed steps and performs the others", () => {
  const { root, make } = place();
  writeFileSync(join(root, "file"), "");
  const { done, problems } = arrangeVolumes([{ ...make, id: "bad", path: join(root, "file", "data") }, make]);
  expect(done).toEqual(["m"]);
  expect(problems).toHaveLength(1);
});

it("denies other users access to a new volume and to the listing of its role's volumes", () => {
  const { root, make } = place();
  const path = join(root, "volumes", "roles", "web", "data");
  arrangeVolumes([{ ...make, path }]);
  expect([statSync(path).mode & 0o777, statSync(dirname(path)).mode & 0o066]).toEqual([0o700, 0]);
});
