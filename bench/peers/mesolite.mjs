// Mesolite as `mesolite up` runs it: master, agent, Marathon, DNS and proxy, with state on disk.
import { join } from "node:path";
import { root } from "../../scripts/prepare.mjs";
import { containerApp } from "../docker-engine.mjs";
import { getJson, noDeployment } from "../real-cluster.mjs";
import { startDaemon, until } from "./daemon.mjs";

const marathon = "http://127.0.0.1:8080";
const apps = `${marathon}/v2/apps`;

export async function start({ directory, socket, image, batch }) {
  const engine = [`--docker_socket=${socket}`, "--containerizers=mesos,docker"];
  const flags = [`--dir=${directory}/up`, "--resources=cpus:50;mem:50000", ...engine];
  startDaemon(`${directory}/up.log`, process.execPath, [join(root, "bin/mesolite"), "up", ...flags]);
  await until(async () => (await getJson("http://127.0.0.1:5050/state")).activated_slaves === 1 && getJson(apps), 20);
  const versions = new Map();
  const running = async (id) =>
    (await getJson(`${marathon}/v2/tasks`)).tasks.filter(({ appId, state }) => appId === id && state === "TASK_RUNNING");
  return {
    runCommands: (instances) =>
      getJson(apps, { id: "/commands", args: ["/bin/sleep", "1000"], cpus: 0.01, mem: 32, instances, portDefinitions: [] }),
    runningCommands: async () => (await running("/commands")).length,
    async stopCommands() {
      await fetch(`${apps}/commands?force=true`, { method: "DELETE" });
      await until(() => noDeployment(marathon));
    },
    async runContainers(count, version) {
      const upgradeStrategy = { minimumHealthCapacity: (count - batch) / count, maximumOverCapacity: 0 };
      const app = { ...containerApp(image, count), env: { PEERS_VERSION: version }, upgradeStrategy };
      const headers = { "Content-Type": "application/json" };
      const response = await fetch(apps + app.id, { method: "PUT", headers, body: JSON.stringify(app) });
      if (!response.ok) throw new Error(`Marathon rejected the app: ${await response.text()}`);
      versions.set(version, (await response.json()).version);
    },
    runningContainers: async (version) =>
      (await running("/containers")).filter((task) => task.version === versions.get(version)).length,
  };
}
