// @module-tag slow
import { describe, expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

interface AppAnswer {
  readonly app: { readonly tasks: readonly { readonly slaveId: string; readonly state: string }[] };
}

interface Slaves {
  readonly slaves: readonly { readonly id: string; readonly hostname: string }[];
}

describe("mesolite drain", () => {
  test("drain moves an agent's tasks to the other agent, and undrain lets it run tasks again", async () => {
    const [masterPort, agentPort, , marathonPort] = await freePorts(4);
    const ports = ["--master-port", `${masterPort}`, "--agent-port", `${agentPort}`, "--marathon-port", `${marathonPort}`];
    const scratch = scratchDir("drain");
    const dir = `${scratch.path}/var`;
    const running = start("mesolite", ["up", "--dir", dir, ...ports, "--agents", "2", "--resources", "cpus:2;mem:512"]);
    onTestFinished(async () => {
      await running.stop();
      await runProgram("mesolite", ["down", "--dir", dir]);
      scratch.remove();
    });
    await running.waitForOutput("Ctrl-C ends it");
    const [master, marathon] = [`http://127.0.0.1:${masterPort}`, `http://127.0.0.1:${marathonPort}`];
    const definition = {
      id: "/web",
      cmd: "sleep 1000",
      cpus: 0.1,
      mem: 16,
      instances: 3,
      constraints: [["hostname", "LIKE", ".*"]],
    };
    await json(`${marathon}/v2/apps`, { method: "POST", body: definition });
    const places = (): Promise<ReadonlySet<string>> =>
      eventually("3 instances run", async () => {
        const { tasks } = (await json<AppAnswer>(`${marathon}/v2/apps//web`)).app;
        return tasks.filter(({ state }) => state === "TASK_RUNNING").length === 3 && new Set(tasks.map(({ slaveId }) => slaveId));
      });
    expect((await places()).size).toBe(2);
    const [drained] = await places();
    const { slaves } = await json<Slaves>(`${master}/slaves`);
    const ask = (...args: string[]) => runProgram("mesolite", [...args, "--master", master, "--marathon", marathon]);
    const { status, output } = await ask("drain", drained ?? "", "--grace", "2secs");
    expect(output).toMatch(/web .*: moves; the replacement starts first[^]*Draining .*within 2secs[^]*is drained/);
    expect(status).toBe(0);
    const reasons = async () => {
      const { get_tasks } = await json(`${master}/api/v1`, { method: "POST", body: { type: "GET_TASKS" } });
      return [...new Set(get_tasks.completed_tasks?.map(({ statuses }) => statuses.at(-1).reason))];
    };
    await expect.poll(reasons, { timeout: 30_000 }).toEqual(["REASON_AGENT_DRAINING"]);
    const others = slaves.filter(({ id }) => id !== drained).map(({ id }) => id);
    expect([...(await places())]).toEqual(others);
    expect(await json(`${master}/slaves?slave_id=${drained}`)).toMatchObject({
      slaves: [{ active: false, deactivated: true, drain_info: { state: "DRAINED", config: { mark_gone: false } } }],
    });
    await json(`${marathon}/v2/apps`, { method: "POST", body: { ...definition, id: "/big", cpus: 1.9, instances: 1 } });
    await eventually("explain says why the task waits", async () => {
      const { output: text } = await ask("explain", "/big");
      return text.includes("the agent is drained");
    });
    expect((await ask("undrain", drained ?? "")).output).toContain("is active again");
    await eventually("the task runs", async () => {
      const { tasks } = (await json<AppAnswer>(`${marathon}/v2/apps//big`)).app;
      return tasks.some(({ state }) => state === "TASK_RUNNING");
    });
    // No other agent is large enough for /big while /web runs, so the drain waits instead of stopping /big.
    const blocked = await ask("drain", drained ?? "", "--timeout", "1secs");
    expect([blocked.status, blocked.output]).toEqual([1, expect.stringContaining("Timed out with 1 instance left")]);
    expect((await ask("explain", "/big")).output).toContain("which is being drained");
    // Marathon ends the evacuation itself if undrain cannot reach it.
    const undrained = await runProgram("mesolite", ["undrain", drained ?? "", "--master", master, "--marathon", `${marathon}/x`]);
    expect(undrained.output).toContain("is active again");
    await expect.poll(() => json(`${marathon}/v2/evacuations`), { timeout: 30_000 }).toEqual({ evacuations: [] });
    // Marathon enforces the deadline and drains the agent without any client.
    const body = { lastStep: "drain", timeoutSeconds: 1, forceAfterTimeout: true };
    await json(`${marathon}/v2/evacuations/${drained}`, { method: "PUT", body });
    await expect
      .poll(() => json(`${master}/slaves?slave_id=${drained}`), { timeout: 30_000 })
      .toMatchObject({ slaves: [{ drain_info: { state: "DRAINED" } }] });
    expect((await ask("drain", drained ?? "", "--force", "--gone")).output).toContain("is drained and marked as gone");
    // `up` restarts the agent, which registers with a new ID. It can take /web, but not an app that needs the other host.
    await eventually("the agent registers again", async () =>
      (await json<Slaves>(`${master}/slaves`)).slaves.some(({ id }) => id !== drained && id !== others[0]),
    );
    await json(`${marathon}/v2/apps//big?force=true`, { method: "DELETE" });
    const constraints = [["hostname", "CLUSTER", slaves.find(({ id }) => id === others[0])?.hostname]];
    await json(`${marathon}/v2/apps`, { method: "POST", body: { ...definition, id: "/pinned", instances: 1, constraints } });
    await eventually("the pinned task runs", async () => {
      const { tasks } = (await json<AppAnswer>(`${marathon}/v2/apps//pinned`)).app;
      return tasks.some(({ state }) => state === "TASK_RUNNING");
    });
    const last = await ask("drain", others[0] ?? "");
    expect(last.output).toMatch(/pinned .*no other agent could run it[^]*web .*: moves[^]*is drained/);
    expect(last.status).toBe(0);
  });
});
