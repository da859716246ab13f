import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { nameStartedBy, showProcessName } from "./program-name.ts";

test("a program uses the name it was started with, or else its default name", () => {
  const names = ["mesos-agent", "mesos-slave"] as const;
  expect(nameStartedBy(names, "/usr/sbin/mesos-slave")).toBe("mesos-slave");
  expect(nameStartedBy(names, "/opt/mesolite/main.mjs")).toBe("mesos-agent");
});

test("the process can be found by that name regardless of its arguments", () => {
  const { title } = process;
  const name = readFileSync("/proc/self/comm", "utf8");
  onTestFinished(() => {
    process.title = title;
    writeFileSync("/proc/self/comm", name);
  });
  showProcessName("mesos-slave", "/usr/sbin/mesos-slave");
  expect(readFileSync("/proc/self/comm", "utf8")).toBe("mesos-slave\n");
  expect(process.title).toMatch(/^\/usr\/sbin\/mesos-slave( |$)/);
});
