// Helpers for the checks in checks/. They run Marathon apps, inspect their containers and control the agent service on the local
// machine.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

/** Returns the program name of a process. */
export const programOf = (pid) => readFileSync(`/proc/${pid}/comm`, "utf8").trim();

export const cgroupVersion = existsSync("/sys/fs/cgroup/cgroup.controllers") ? 2 : 1;
const marathon = "http://localhost:8080/v2";
const agent = "http://localhost:5051";

/**
 * Runs a program and returns its output.
 * @throws if the program fails
 */
export function run(program, ...args) {
  return execFileSync(program, args, { encoding: "utf8" });
}

/** Polls until the result is not undefined, and returns it. The timeout is 10 minutes, because the machine may be very slow. */
export async function eventually(what, poll) {
  let lastError;
  for (const startMs = performance.now(); performance.now() - startMs < 600_000; await sleep(500)) {
    try {
      const result = await poll();
      if (result !== undefined) return result;
      lastError = undefined;
    } catch (error) {
      lastError = error;
    }
  }
  throw new Error(`timed out after 10 minutes waiting until: ${what}`, { cause: lastError });
}

async function text(url, init) {
  const response = await fetch(url, init);
  const result = await response.text();
  if (!response.ok) throw new Error(`${url}: ${response.status} ${result}`);
  return result;
}

const json = async (url, init) => JSON.parse(await text(url, init));
const post = (value) => ({ method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(value) });

/**
 * Creates a single-instance app and waits until it runs. The app is deleted when the check `t` finishes.
 * @returns the app's container
 */
export async function runApp(t, app) {
  const defaults = { cpus: 0.1, mem: 32, instances: 1, backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 };
  await eventually("Marathon accepts an app", () => json(`${marathon}/apps`, post({ ...defaults, ...app })));
  t.after(async () => {
    await json(`${marathon}/apps/${app.id}?force=true`, { method: "DELETE" });
    await eventually(`the container of ${app.id} is gone`, async () =>
      (await containerOf(app.id)) === undefined ? true : undefined,
    );
  });
  return eventually(`${app.id} runs`, async () => {
    const { app: now } = await appOf(app.id);
    return now.tasksRunning === 1 || now.lastTaskFailure ? containerOf(app.id) : undefined;
  });
}

/** Returns the app from Marathon, with `tasks` and `lastTaskFailure` embedded. */
export const appOf = (id) => json(`${marathon}/apps/${id}?embed=app.tasks&embed=app.lastTaskFailure`);

/** Returns the running container of an app's only task, or undefined if there is none. */
export async function containerOf(appId) {
  const found = (await json(`${agent}/containers`)).find(({ executor_id }) => executor_id.startsWith(`${appId.slice(1)}.`));
  if (!found) return undefined;
  const id = found.container_id;
  const file = (controller, name) => `/sys/fs/cgroup/${cgroupVersion === 2 ? "" : `${controller}/`}mesos/${id}/${name}`;
  // With cgroup v1, either the pids or the freezer hierarchy tracks the container's processes.
  const procs =
    cgroupVersion === 2
      ? file("", "leaf/cgroup.procs")
      : ["pids", "freezer"].map((one) => file(one, "cgroup.procs")).find(existsSync);
  return {
    id,
    taskId: found.executor_id,
    /** Reads a file of the container's cgroup, without the trailing newline. The controller matters only with cgroup v1. */
    read: (controller, name) => readFileSync(file(controller, name), "utf8").trim(),
    /** Returns the host PIDs in order. */
    pids: () => readFileSync(procs, "utf8").trim().split("\n"),
  };
}

/**
 * Sends an operator call such as LAUNCH_CONTAINER.
 * @returns the response body
 */
export const callAgent = (type, call) => text(`${agent}/api/v1`, post({ type, [type.toLowerCase()]: call }));

export const agentVersion = () => json(`${agent}/version`);

/** Restarts the agent service, and waits until the new process has registered. */
export async function restartAgent() {
  const pid = () => run("systemctl", "show", "--property=MainPID", "mesos-slave");
  const before = pid();
  run("systemctl", "restart", "mesos-slave");
  await eventually("the new agent is registered", async () => {
    const metrics = await json(`${agent}/metrics/snapshot`);
    return pid() !== before && metrics["slave/registered"] === 1 ? true : undefined;
  });
}

/** Runs the agent with these flags, written as files in /etc/mesos-slave, until the check `t` finishes. */
export async function setAgentFlags(t, flags) {
  const files = Object.entries(flags).map(([name, value]) => [`/etc/mesos-slave/${name}`, value]);
  mkdirSync("/etc/mesos-slave", { recursive: true });
  for (const [file, value] of files) writeFileSync(file, value);
  t.after(async () => {
    for (const [file] of files) rmSync(file);
    await restartAgent();
  });
  await restartAgent();
}
