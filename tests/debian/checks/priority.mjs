import { doesNotMatch, match, ok } from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { cgroupVersion, eventually, run } from "../machine.mjs";
import { addAddress, disableClassicUnits, slowFlags } from "../managed.mjs";

const units = ["mesolite", ...["zookeeper", "master", "marathon", "agent", "dns", "proxy"].map((name) => `mesolite@${name}`)];

/** Returns the highest CPU weight of a process's cgroup and its ancestors, as a multiple of the default. */
function weightOf(pid) {
  const [line, root, file, unit] =
    cgroupVersion === 2 ? [/^0::(.*)/m, "", "cpu.weight", 100] : [/:cpu,cpuacct:(.*)/, "/cpu", "cpu.shares", 1024];
  const names = line.exec(readFileSync(`/proc/${pid}/cgroup`, "utf8"))[1].split("/");
  const files = names.map((_, index) => `/sys/fs/cgroup${root}${names.slice(0, index + 1).join("/")}/${file}`);
  return Math.max(...files.filter(existsSync).map((path) => Number(readFileSync(path, "utf8")) / unit));
}

void test("the daemons of init have CPU and disk priority, which a task does not inherit", async (t) => {
  addAddress(t);
  disableClassicUnits(t);
  run("mesolite", "init", "--", ...slowFlags);
  try {
    for (const unit of units) {
      const pid = run("systemctl", "show", "--value", "--property=MainPID", unit).trim();
      await eventually(`${unit} has disk priority`, () => run("ionice", "-p", pid).startsWith("realtime") || undefined);
      ok(weightOf(pid) >= 10, `${unit} has the weight ${weightOf(pid)}`);
    }
    const ofTask = run("mesolite", "run", "--cpus=0.1", "--", "sh", "-c", "ionice; cat /proc/self/cgroup");
    match(ofTask, /^none/);
    match(ofTask, cgroupVersion === 2 ? /^0::\/mesos\//m : /:cpu,cpuacct:\/mesos\//);
    doesNotMatch(run("journalctl", "--boot", "--unit=mesolite"), /priority over tasks/);
  } finally {
    run("mesolite", "leave", "--force", "--yes");
  }
});
