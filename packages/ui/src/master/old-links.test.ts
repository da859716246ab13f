import { expect, test } from "vitest";
import { parseSandboxPath } from "./old-links.ts";

test("maps a path on an agent's disk to the file in the task's sandbox", () => {
  const sandbox = "/var/lib/mesos/slaves/S1/frameworks/F/executors/web.1/runs/c-1";
  expect(parseSandboxPath(`${sandbox}/logs/a b.txt`)).toEqual({
    frameworkId: "F",
    executorId: "web.1",
    run: "c-1",
    path: "logs/a b.txt",
  });
  expect(parseSandboxPath(sandbox)?.path).toBe("");
  expect(parseSandboxPath("/etc/passwd")).toBeUndefined();
});
