// Mesolite as `mesolite up` runs it on one machine, and as `init` and `join` run it on master machines.
import { join } from "node:path";
import { root } from "../../scripts/prepare.mjs";
import { containerApp } from "../docker-engine.mjs";
import { getJson } from "../real-cluster.mjs";
import { sh } from "../two-machines.mjs";
import { startDaemon, until } from "./daemon.mjs";
import { jsonClient } from "./json-client.mjs";
import { batch, check, image, instances, serverCommand } from "./service.mjs";

const program = join(root, "bin/mesolite");

export async function start({ directory, socket, isChecked }) {
  const engine = [`--docker_socket=${socket}`, "--containerizers=mesos,docker"];
  const flags = [`--dir=${directory}/up`, "--resources=cpus:50;mem:50000", ...engine];
  startDaemon(`${directory}/up.log`, process.execPath, [program, "up", ...flags]);
  const api = jsonClient("http://127.0.0.1:8080");
  await until(async () => (await getJson("http://127.0.0.1:5050/state")).activated_slaves === 1 && api("/v2/apps"), 20);
  return driver(api, isChecked);
}

export async function startCluster({ machines }) {
  const [first, ...others] = machines;
  const output = await startMember(first, "init");
  for (const machine of others) await startMember(machine, "join", /sudo mesolite join (\S+)/.exec(output)[1]);
  const { ca, marathon } = JSON.parse(await sh(`cat $(find ${first.name}/mesolite -name context.json)`));
  const api = jsonClient(marathon[0], { ca, auth: `admin:${/^Password: (\S+)/m.exec(output)[1]}` });
  const machineOf = (host) => machines.find(({ name, ip }) => host === name || host === ip);
  const service = driver(api, true);
  return {
    ...service,
    readyContainers: async (version) => (await service.readyContainers(version)).map((host) => machineOf(host).name),
    async leaderIps() {
      const { leader, marathon_config } = await api("/v2/info");
      const urls = [marathon[0], `https://${leader}`, marathon_config.mesos_leader_ui_url];
      return urls.map((url) => machineOf(new URL(url).hostname).ip);
    },
  };
}

async function startMember(machine, ...words) {
  const options = ["--foreground", "--ip", machine.ip, "--dir", `${machine.directory}/mesolite`];
  const log = machine.start("member", [program, ...words, ...options]);
  await until(async () => log().includes("is ready in the cluster"));
  return log();
}

function driver(api, isChecked) {
  const versions = new Map();
  const running = async (id) =>
    (await api("/v2/tasks")).tasks.filter(({ appId, state }) => appId === id && state === "TASK_RUNNING");
  return {
    runCommands: (count) =>
      api("/v2/apps", {
        id: "/commands",
        args: ["/bin/sleep", "1000"],
        cpus: 0.01,
        mem: 32,
        instances: count,
        portDefinitions: [],
      }),
    runningCommands: async () => (await running("/commands")).length,
    async stopCommands() {
      await api("/v2/apps/commands?force=true", undefined, "DELETE");
      await until(async () => (await api("/v2/deployments")).length === 0);
    },
    async runContainers(version) {
      const upgradeStrategy = { minimumHealthCapacity: (instances - batch) / instances, maximumOverCapacity: 0 };
      const app = {
        ...containerApp(image, instances),
        env: { PEERS_VERSION: version },
        upgradeStrategy,
        ...(isChecked && checkedApp()),
      };
      versions.set(version, (await api(`/v2/apps${app.id}`, app, "PUT")).version);
    },
    readyContainers: async (version) =>
      (await running("/containers"))
        .filter((task) => task.version === versions.get(version) && (!isChecked || task.healthCheckResults?.[0]?.alive))
        .map(({ host }) => host),
  };
}

/** Like Nomad, the agent runs the first check without a delay. */
function checkedApp() {
  return {
    args: serverCommand("$PORT0"),
    portDefinitions: [{ port: 0 }],
    healthChecks: [{ protocol: "MESOS_HTTP", ...check, delaySeconds: 0 }],
  };
}
