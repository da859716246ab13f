import { readFileSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { agentService } from "@mesolite/agent-server/service";
import { runDaemon } from "./run-daemon.ts";

test("a daemon's process has the name that the daemon was started with", async () => {
  const { argv, title } = process;
  const name = readFileSync("/proc/self/comm", "utf8");
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => {
    output.mockRestore();
    process.argv = argv;
    process.title = title;
    writeFileSync("/proc/self/comm", name);
  });
  process.argv = ["node", "/usr/sbin/mesos-slave", "--version"];
  await runDaemon(agentService);
  expect(readFileSync("/proc/self/comm", "utf8")).toBe("mesos-slave\n");
});
