import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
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

/** The database is the largest process, and the leak consists of many small ones. */
async function expectLeakToDieFirst() {
  const fill = (bytes) => `open Z, "/dev/zero"; read Z, $data, ${bytes}; sleep`;
  const apps = [
    { id: "db", cmd: `exec perl -e '${fill(500e6)}'`, mem: 512 },
    {
      id: "leak",
      cmd: `perl -e 'for (1 .. 100) { unless (fork) { ${fill(50e6)} } sleep 1 } sleep'`,
      mem: 32,
      dependencies: ["/memory/db"],
    },
  ].map((app) => ({ ...app, cpus: 0.1, resourceLimits: { mem: "unlimited" } }));
  writeFileSync("/run/memory.json", JSON.stringify({ id: "/memory", apps }));
  run("mesolite", "apply", "--no-wait", "/run/memory.json");
  const history = (name) => run("mesolite", "history", `/memory/${name}`);
  await eventually("the leak is killed", () => /furthest above its reservation/.exec(history("leak")) ?? undefined);
  doesNotMatch(history("db"), /memory,|failed/i);
  run("mesolite", "remove", "--recursive", "--force", "--yes", "/memory");
}

void test("the daemons of init have priority over tasks, and a task within its reservation over a leak", async (t) => {
  addAddress(t);
  disableClassicUnits(t);
  run("mesolite", "init", "--", ...slowFlags);
  try {
    for (const unit of units) {
      const pid = run("systemctl", "show", "--value", "--property=MainPID", unit).trim();
      await eventually(`${unit} has disk priority`, () => run("ionice", "-p", pid).startsWith("realtime") || undefined);
      ok(weightOf(pid) >= 10, `${unit} has the weight ${weightOf(pid)}`);
      equal(readFileSync(`/proc/${pid}/oom_score_adj`, "utf8"), "-900\n", unit);
    }
    const ofTask = run("mesolite", "run", "--cpus=0.1", "--", "sh", "-c", "ionice; cat /proc/self/cgroup");
    match(ofTask, /^none/);
    match(ofTask, cgroupVersion === 2 ? /^0::\/mesos\//m : /:cpu,cpuacct:\/mesos\//);
    doesNotMatch(run("journalctl", "--boot", "--unit=mesolite"), /priority over tasks/);
    await expectLeakToDieFirst();
  } finally {
    run("mesolite", "leave", "--force", "--yes");
  }
});
