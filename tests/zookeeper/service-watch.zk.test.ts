// The follower of the DNS server and the proxy, against two Marathons of which the leader is killed during a rolling update.
import { join } from "node:path";
import { MarathonClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { silentLog } from "@mesolite/runtime";
import { followServices } from "@mesolite/service/discovery";
import { expect, onTestFinished, test } from "vitest";
import * as inProcess from "../../packages/cluster/test/start.ts";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { startEnsemble } from "./ensemble.ts";

test("a draining instance survives a failover until the watcher releases it, and no serving instance flaps", async (context) => {
  need(context, "zookeeper");
  const scratch = scratchDir("service-watch");
  onTestFinished(() => scratch.remove());
  const ensemble = await startEnsemble(1);
  onTestFinished(() => ensemble.stop());
  const master = await inProcess.master();
  onTestFinished(() => master.stop());
  const agent = await inProcess.agent(join(scratch.path, "agent"), master, "--resources=cpus:4;mem:1024");
  onTestFinished(() => agent.stop());

  async function startMarathon() {
    const program = start("marathon", [
      ...[
        "--master",
        new URL(master.url).host,
        "--zk",
        `zk://${ensemble.connectString}/marathon`,
        "--zk_session_timeout",
        "4000",
      ],
      ...["--hostname", "127.0.0.1", "--http_address", "127.0.0.1", "--http_port", "0", "--data_dir", join(scratch.path, "data")],
    ]);
    onTestFinished(() => program.stop());
    const url = await eventually(
      () => program.output(),
      () => /Marathon listens at (\S+)/.exec(program.output())?.[1],
      60_000,
    );
    return { program, url };
  }
  const leader = await startMarathon();
  const standby = await startMarathon();
  const marathon = new MarathonClient({ url: standby.url, transport: nodeTransport });
  const runningTasks = async () => {
    const { tasks } = await (await fetch(`${master.url}/tasks`)).json();
    return tasks.filter(({ state }) => state === "TASK_RUNNING").map(({ id }) => id);
  };

  /** The states that each endpoint has had. */
  const history = new Map<string, string[]>();
  let isBusy = true;
  const follower = followServices({
    marathon,
    log: silentLog,
    watcher: { kind: "proxy", host: "edge", port: 80 },
    onChange(_, service) {
      for (const { id, state } of service?.endpoints.values() ?? []) {
        const states = history.get(id) ?? [];
        if (state !== states.at(-1)) history.set(id, [...states, state]);
      }
    },
    isBusy: () => isBusy,
  });
  onTestFinished(() => follower.stop());
  const endpointsIn = (state) =>
    [...(follower.services.get("/web")?.endpoints.values() ?? [])].filter((one) => one.state === state);
  const isDeployed = async () => (await marathon.deployments.list()).length === 0;
  onTestFinished(async () => {
    isBusy = false;
    await marathon.apps.remove("/web", { force: true });
    await eventually("the service is gone", async () => follower.services.size === 0 && (await runningTasks()).length === 0);
  });

  await eventually("the follower is connected through the standby", () => follower.frameworkId);
  const healthChecks = [
    { protocol: "COMMAND", command: { value: "true" }, intervalSeconds: 2, timeoutSeconds: 1, delaySeconds: 0 },
  ];
  await marathon.apps.create({ id: "/web", cmd: "sleep 600", cpus: 0.1, mem: 32, instances: 2, healthChecks, drainSeconds: 600 });
  await eventually("the app is deployed", isDeployed);
  await marathon.apps.update("/web", { cmd: "sleep 601" });
  await eventually("both old instances are draining", () => endpointsIn("draining").length === 2);
  const old = endpointsIn("draining").map(({ id }) => id);

  await leader.program.stop("SIGKILL");
  await eventually("the stream has ended", () => !follower.isConnected);
  await eventually("the follower is connected to the new leader", () => follower.isConnected, 60_000);
  await eventually("the new leader is subscribed", () => standby.program.output().includes("Connected to master"));
  const { causes } = await marathon.apps.explain("/web");
  expect(causes).toContainEqual(expect.objectContaining({ kind: "draining", instances: 2 }));
  expect(await runningTasks()).toEqual(expect.arrayContaining(old));

  isBusy = false;
  await eventually(
    "the old instances are gone",
    async () => endpointsIn("draining").length + (await runningTasks()).length === 2,
  );
  const sinceServing = [...history.values()].map((states) => states.slice(states.indexOf("serving")).join(" "));
  expect(sinceServing).toEqual(["serving draining", "serving draining", "serving", "serving"]);
});
