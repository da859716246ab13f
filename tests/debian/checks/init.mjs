import { deepEqual, equal, match, notEqual, ok } from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { eventually, run } from "../machine.mjs";
import { addAddress, disableClassicUnits, installedUnits, ip, packageDir, slowFlags } from "../managed.mjs";

const daemons = ["zookeeper", "master", "marathon", "agent", "dns", "proxy"];

const pidOf = (unit) => run("systemctl", "show", "--value", "--property=MainPID", unit).trim();
const daemonPids = () => Object.fromEntries(daemons.map((name) => [name, pidOf(`mesolite@${name}`)]));

/** Makes the installed package look like a later build until the check `t` finishes. */
function upgradePackage(t) {
  const file = `${packageDir()}/dist/build.json`;
  const original = readFileSync(file, "utf8");
  t.after(() => writeFileSync(file, original));
  writeFileSync(file, JSON.stringify({ ...JSON.parse(original), gitSha: "upgraded" }));
}

/** Returns the PID of the app's process, which it sends through the proxy. */
const servedPid = () =>
  eventually("the proxy returns the app's response", async () => {
    const response = await fetch(`http://${ip}`);
    return response.ok ? response.text() : undefined;
  });

/** Sends requests without retries until the returned function is called, which returns their distinct outcomes. */
async function startRequests(t) {
  const get = `http.get("http://${ip}", { agent: false }, (response) => console.log(response.resume().statusCode))`;
  const child = spawn("node", ["-e", `setInterval(() => ${get}.on("error", ({ code }) => console.log(code)), 500)`]);
  t.after(() => child.kill());
  await once(child.stdout, "readable");
  const output = text(child.stdout);
  return async () => child.kill() && [...new Set((await output).trim().split("\n"))];
}

void test("init installs units that serve an app, an upgrade keeps its task, and leave removes the units", async (t) => {
  addAddress(t);
  const refused = spawnSync("mesolite", ["init"], { encoding: "utf8" });
  equal(refused.status, 1);
  match(refused.stderr, /systemctl disable --now .*mesos-master/);
  deepEqual(installedUnits(), []);
  disableClassicUnits(t);

  const output = run("mesolite", "init", "--", ...slowFlags);
  match(output, /Password: \w+/);
  match(output, /The master debian \(192\.0\.2\.10\) is ready/);
  equal(run("systemctl", "is-enabled", "mesolite").trim(), "enabled");
  match(run("systemctl", "show", "--property=After", "mesolite"), /time-sync\.target/);

  const cmd = `exec node -e 'require("http").createServer((_, out) => out.end(String(process.pid))).listen(process.env.PORT0)'`;
  writeFileSync("/tmp/web.json", JSON.stringify({ id: "/web", cmd, cpus: 0.5, mem: 128, expose: { host: ip } }));
  await eventually("the app is deployed", () => run("mesolite", "apply", "/tmp/web.json"));
  const task = await servedPid();

  run("mesolite", "team", "add", "data");
  const confined = `id -un; test ! -e /proc/${task}`;
  equal(run("mesolite", "run", "--group=/data", "--cpus=0.1", "--", "sh", "-c", confined), "nobody\n");
  const dns = pidOf("mesolite@dns");
  run("mesolite", "config", "set", "dns.ttl", "7");
  notEqual(pidOf("mesolite@dns"), dns);
  const before = daemonPids();

  match(run("mesolite", "init"), /is ready/);
  deepEqual(daemonPids(), before);

  const stopRequests = await startRequests(t);
  upgradePackage(t);
  match(run("mesolite", "init"), /is ready/);
  const after = daemonPids();
  for (const name of daemons) (name === "zookeeper" ? equal : notEqual)(after[name], before[name], name);
  equal(await servedPid(), task);
  deepEqual(await stopRequests(), ["200"]);

  match(run("mesolite", "leave", "--force", "--yes"), /Its data is kept in/);
  deepEqual(installedUnits(), []);
  for (const pid of [task, ...Object.values(after)]) ok(!existsSync(`/proc/${pid}`), `process ${pid} has exited`);
});
