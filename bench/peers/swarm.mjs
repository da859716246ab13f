// Docker Swarm managers that also run tasks, on the sandbox's private engines. Swarm always uses mutual TLS between its nodes.
import { containerCommand } from "../docker-engine.mjs";
import { until } from "./daemon.mjs";
import { jsonClient } from "./json-client.mjs";
import { batch, busybox, check, instances, serverCommand } from "./service.mjs";

export function start({ socket, imageId, isChecked }) {
  return startCluster({ machines: [{ socket, ip: "127.0.0.1" }], imageId, isChecked });
}

export async function startCluster({ machines, imageId, isChecked = true }) {
  const [first, ...others] = machines;
  const apiOf = ({ socket }) => jsonClient("http://localhost", { socketPath: socket });
  const addresses = ({ ip }) => ({ ListenAddr: `${ip}:2377`, AdvertiseAddr: `${ip}:2377` });
  const api = apiOf(first);
  await api("/swarm/init", addresses(first));
  for (const machine of others) {
    const JoinToken = (await api("/swarm")).JoinTokens.Manager;
    await apiOf(machine)("/swarm/join", { ...addresses(machine), RemoteAddrs: [`${first.ip}:2377`], JoinToken });
  }
  const nodes = await until(async () => {
    const ready = (await api("/nodes")).filter((node) => node.Status.State === "ready");
    return ready.length === machines.length && ready;
  }, 20);
  return {
    leaderIps: async () => [first.ip],
    async runContainers(version) {
      const Env = [`PEERS_VERSION=${version}`];
      const spec = {
        Name: "containers",
        Mode: { Replicated: { Replicas: instances } },
        UpdateConfig: { Parallelism: batch, Order: "stop-first" },
        TaskTemplate: {
          // Swarm tries to pull an image that is specified by its tag, even if the image is present.
          ContainerSpec: { Image: imageId, Command: containerCommand, Env, ...(isChecked && checkedContainer(Env)) },
          Resources: { Limits: { MemoryBytes: 32 * 2 ** 20 } },
          Networks: [{ Target: "host" }],
        },
      };
      const [service] = await api("/services");
      await api(service ? `/services/${service.ID}/update?version=${service.Version.Index}` : "/services/create", spec);
    },
    // A task with a health check is "starting" until the check has passed.
    readyContainers: async (version) =>
      (await api("/tasks"))
        .filter(({ Status, Spec }) => Status.State === "running" && Spec.ContainerSpec.Env.includes(`PEERS_VERSION=${version}`))
        .map(({ NodeID }) => nodes.find(({ ID }) => ID === NodeID).Description.Hostname),
  };
}

/** Swarm assigns no ports on the host network, and has only command checks. */
function checkedContainer(Env) {
  const port = "$((20000 + SLOT))";
  return {
    Command: serverCommand(port),
    Env: [...Env, "SLOT={{.Task.Slot}}"],
    Healthcheck: {
      Test: ["CMD-SHELL", `exec ${busybox} wget -q -O /dev/null http://127.0.0.1:${port}${check.path}`],
      Interval: check.intervalSeconds * 1e9,
      Timeout: check.timeoutSeconds * 1e9,
    },
  };
}
