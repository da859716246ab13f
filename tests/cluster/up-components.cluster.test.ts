import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

// Crashes each component of `mesolite up` with an unexpected exception, and checks that it restarts.

const scratch = scratchDir("up-components");
const dir = `${scratch.path}/var`;

/** Node preloads this module in every thread. A thread throws when it finds a file named after its component. */
const planted = `data:text/javascript,${encodeURIComponent(`
  import { rmSync, statSync } from "node:fs";
  import { workerData } from "node:worker_threads";
  const file = "${scratch.path}/" + workerData?.service;
  if (workerData?.service) setInterval(() => {
    if (!statSync(file, { throwIfNoEntry: false })) return;
    rmSync(file);
    throw new Error("planted");
  }, 20).unref();`)}`;

describe("mesolite up", () => {
  let up: Program;
  let urls: Record<"master" | "agent" | "marathon", string>;
  let before: unknown;

  const running = async (): Promise<unknown> => {
    const { tasks } = await json<{ tasks: { id: string; state: string }[] }>(`${urls.marathon}/v2/apps//s/tasks`);
    return tasks[0]?.state === "TASK_RUNNING" && tasks[0].id;
  };
  const health = { master: "/health", agent: "/health", marathon: "/ping" };

  beforeAll(async () => {
    const [master, agent, marathon] = await freePorts(3);
    const ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${marathon}`];
    const more = ["--resources=cpus:7;mem:512", "--attributes=rack:a", "--", "--offer_timeout=5secs", "--max_apps", "1"];
    up = start("mesolite", ["up", "--dir", dir, ...ports, ...more], { env: { NODE_OPTIONS: `--import=${planted}` } });
    const url = (port: number | undefined): string => `http://127.0.0.1:${port}`;
    urls = { master: url(master), agent: url(agent), marathon: url(marathon) };
    await up.waitForOutput("Ctrl-C ends it");
    await json(`${urls.marathon}/v2/apps`, { method: "POST", body: { id: "/s", cmd: "sleep 1000", cpus: 0.1, mem: 32 } });
    before = await eventually("the task runs", running);
  });

  afterAll(async () => {
    await up.stop();
    await runProgram("mesolite", ["down", "--dir", dir]);
    scratch.remove();
  });

  test("passes flags to the daemons that support them", async () => {
    expect(await json(`${urls.master}/flags`)).toMatchObject({ flags: { offer_timeout: "5secs" } });
    const { slaves } = await json<{ slaves: unknown[] }>(`${urls.master}/slaves`);
    expect(slaves).toMatchObject([{ attributes: { rack: "a" }, resources: { cpus: 7, mem: 512 } }]);
    const second = { id: "/second", cmd: "true", cpus: 0.1, mem: 32 };
    const refused = await fetch(`${urls.marathon}/v2/apps`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(second),
    });
    expect(refused.ok).toBe(false);
  });

  test.each([
    ["marathon", "marathon"],
    ["master", "mesos-master"],
    ["agent", "mesos-agent"],
  ] as const)("%s restarts after an exception while the other components and the task keep running", async (part, name) => {
    const others = (["master", "agent", "marathon"] as const).filter((other) => other !== part);
    writeFileSync(`${scratch.path}/${part}`, "");
    const line = `${name} crashed while`;
    await eventually("the crash is logged to the console", async () => {
      for (const other of others) expect((await fetch(`${urls[other]}${health[other]}`)).ok).toBe(true);
      return up.output().includes(line);
    });
    expect(up.output()).toMatch(new RegExp(`${line} .+: Error: planted\\. Restarting in [\\d.]+ s; tasks keep running\n`));
    await eventually("the component responds again", async () => {
      for (const other of others) expect((await fetch(`${urls[other]}${health[other]}`)).ok).toBe(true);
      return fetch(`${urls[part]}${health[part]}`).then(
        ({ ok }) => ok,
        () => false,
      );
    });
    expect(await eventually("the task runs", running)).toBe(before);
  });

  test("rejects a second instance even after components have restarted", async () => {
    const second = await runProgram("mesolite", ["up", "--dir", dir]);
    expect(second).toMatchObject({
      status: 1,
      output: expect.stringMatching(new RegExp(`is already running \\(process ${up.pid}: \\S*mesolite up`)),
    });
  });
});
