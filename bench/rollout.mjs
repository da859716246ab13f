// Failed requests while an app changes. A client sends 200 POSTs per second through the proxy and never retries. The app exits
// immediately on SIGTERM. All daemons are real, and Marathon needs Debian's `zookeeper` package.
//
// `rolling update`, `scale-down`, `drain`, `canary rollback`, `failover`, `failover in update`, `failover in drain`: the number
// of failed requests, summed over all rounds. A failover kills the leading Marathon with SIGKILL. During a drain, it also restarts
// the master. The program fails if any request fails.
// `convergence, proxy`: from an instance's first passed health check to its first request. This includes waiting for the
// instance's turn among the others. `convergence, DNS`: from that check to its SRV record, which is polled every 10 ms.
//
//   node bench/rollout.mjs [--full]
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { hasZooKeeper } from "./daemon/zookeeper-server.mjs";
import { line, runDirectly, sized } from "./measure.mjs";
import { eventually } from "./real-cluster.mjs";
import { post, startLoad, watchRecords } from "./rollout/clients.mjs";
import { withCluster } from "./rollout/cluster.mjs";

const host = "web.localhost";
const app = {
  id: "/web",
  cmd: `exec '${process.execPath}' '${fileURLToPath(new URL("rollout/app.mjs", import.meta.url))}'`,
  cpus: 0.1,
  mem: 128,
  instances: 3,
  portDefinitions: [{ name: "http", port: 0 }],
  healthChecks: [{ protocol: "MESOS_HTTP", path: "/health", intervalSeconds: 2, timeoutSeconds: 1, delaySeconds: 0 }],
  expose: { host },
};

export async function* run({ full = false } = {}) {
  if (!hasZooKeeper()) return console.error("rollout: not measured, it needs Debian's package zookeeper");
  const { lines, failures } = await withCluster((cluster) => measure(cluster, sized(full ? 5 : 1, 1)));
  yield* lines;
  if (failures.length > 0) throw new Error(`${failures.length} requests failed:\n${failures.slice(0, 20).join("\n")}`);
}

function scenariosOf({ marathon, programs, command, failOver, restartMaster }) {
  let version = 0;
  const until = (probe) => eventually(probe, programs, 120_000, 100);
  const tasks = () => marathon.tasks.ofApp(app.id);
  const deployed = () => until(async () => (await marathon.deployments.list()).length === 0);
  const change = (fields) => marathon.apps.put(app.id, { ...app, env: { VERSION: String(version) }, ...fields });
  /** Also checks the default spreading, without which a drain would have nothing to move. */
  const settled = async () => {
    await deployed();
    const agents = (await tasks()).map(({ slaveId }) => slaveId);
    if (new Set(agents).size !== 3) throw new Error(`the instances are not spread over three agents: ${agents}`);
  };
  const update = (fields) => {
    version++;
    return change(fields);
  };
  const scale = async (instances) => {
    await change({ instances });
    await settled();
  };
  /** @param disturb called when the evacuation has started */
  const drain = async (disturb) => {
    const [{ slaveId }] = await tasks();
    const evacuating = eventually(() => marathon.evacuations.get(slaveId), programs);
    await Promise.all([command("drain", slaveId), evacuating.then(disturb)]);
    if ((await tasks()).some((task) => task.slaveId === slaveId)) throw new Error("the drained agent still has a task");
    await command("undrain", slaveId);
  };
  return {
    create: () => scale(3),
    cases: {
      async "rolling update"() {
        await update();
        await settled();
      },
      async "scale-down"() {
        await scale(6);
        await scale(3);
      },
      drain: () => drain(async () => {}),
      async "canary rollback"() {
        const { deploymentId } = await change({ env: { VERSION: "canary" }, upgradeStrategy: { canary: { instances: 1 } } });
        await until(async () => (await marathon.apps.explain(app.id)).causes.some(({ kind }) => kind === "waitsForPromotion"));
        await marathon.write("DELETE", `/v2/deployments/${deploymentId}`);
        await deployed();
      },
      failover: failOver,
      async "failover in update"() {
        const old = new Set((await tasks()).map(({ id }) => id));
        await update({ upgradeStrategy: { minimumHealthCapacity: 1, maximumOverCapacity: 0 } });
        // Kill the leader when the first replacement has become healthy, which is when the first old instance drains.
        const isReplacement = ({ id, healthCheckResults = [] }) => !old.has(id) && healthCheckResults.some(({ alive }) => alive);
        await eventually(async () => (await tasks()).some(isReplacement), programs);
        await failOver();
        await settled();
      },
      "failover in drain": () => drain(() => Promise.all([failOver(), restartMaster()])),
    },
  };
}

async function measure(cluster, rounds) {
  const { create, cases } = scenariosOf(cluster);
  await create();
  await eventually(async () => (await post(cluster.proxyPort, host)).statusCode === 200, cluster.programs);
  const records = watchRecords(cluster.dnsPort, "_http._tcp.web.mesolite.internal");
  const startMs = Date.now();
  const load = startLoad(cluster.proxyPort, host);
  const results = Object.entries(cases).map(([name, act]) => ({ name, act, requests: 0, failures: [] }));
  try {
    for (let round = 0; round < rounds; round++) {
      for (const result of results) {
        await result.act();
        await sleep(1000); // A stale route would cause failures after the change has finished.
        const { requests, failures } = await load.take();
        result.requests += requests;
        result.failures.push(...failures);
      }
    }
  } finally {
    load.stop();
    await records.stop();
  }
  const started = [...load.firstResponses.values()].filter(({ checkedAtMs }) => checkedAtMs > startMs);
  const listedAtMs = ({ port, checkedAtMs }) => records.appearances.get(port)?.find((atMs) => atMs >= checkedAtMs) ?? Infinity;
  const convergence = (name, atMs) => {
    const figures = started.map((task) => atMs(task) - task.checkedAtMs);
    return line({ name, unit: "ms", rounds: figures.length, mark: 200, figures });
  };
  return {
    lines: [
      ...results.map(({ name, requests, failures }) => ({
        ...line({ name, unit: "failed", rounds, mark: 0, figures: [failures.length] }),
        requests,
      })),
      convergence("convergence, proxy", ({ receivedAtMs }) => receivedAtMs),
      convergence("convergence, DNS", listedAtMs),
    ],
    failures: results.flatMap(({ name, failures }) => failures.map((failure) => `${name}: ${failure}`)),
  };
}

await runDirectly("rollout", import.meta.url, run);
