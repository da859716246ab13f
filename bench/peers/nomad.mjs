// Nomad as one agent that is both server and client, with state on disk (not `-dev`, which keeps it in memory).
import { writeFileSync } from "node:fs";
import { containerCommand } from "../docker-engine.mjs";
import { getJson } from "../real-cluster.mjs";
import { startDaemon, until } from "./daemon.mjs";

const api = "http://127.0.0.1:4646/v1";

export async function start({ directory, socket, image, batch }) {
  writeFileSync(`${directory}/nomad.hcl`, configuration(directory, socket));
  startDaemon(`${directory}/nomad.log`, "nomad", ["agent", `-config=${directory}/nomad.hcl`]);
  await until(async () => (await getJson(`${api}/nodes`)).some((node) => node.Status === "ready"), 20);
  const running = async (id) =>
    (await getJson(`${api}/job/${id}/allocations`)).filter(({ ClientStatus }) => ClientStatus === "running");
  const submit = (ID, Count, task) => {
    // By default, Nomad waits for 10 s after each batch of an update. Marathon always waits for 2 s if the app has no checks.
    const Update = { MaxParallel: batch, HealthCheck: "task_states", MinHealthyTime: 0 };
    const Tasks = [{ Name: ID, Resources: { CPU: 10, MemoryMB: 32 }, LogConfig: { MaxFiles: 2, MaxFileSizeMB: 2 }, ...task }];
    const TaskGroups = [{ Name: ID, Count, Update, EphemeralDisk: { SizeMB: 10 }, Tasks }];
    return getJson(`${api}/jobs`, { Job: { ID, Type: "service", Datacenters: ["dc1"], TaskGroups } });
  };
  const jobVersions = new Map();
  return {
    runCommands: (count) => submit("commands", count, { Driver: "raw_exec", Config: { command: "/bin/sleep", args: ["1000"] } }),
    runningCommands: async () => (await running("commands")).length,
    stopCommands: () => fetch(`${api}/job/commands`, { method: "DELETE" }),
    async runContainers(count, version) {
      const [command, ...args] = containerCommand;
      const Config = { image, command, args, network_mode: "host" };
      await submit("containers", count, { Driver: "docker", Config, Env: { PEERS_VERSION: version } });
      jobVersions.set(version, (await getJson(`${api}/job/containers`)).Version);
    },
    runningContainers: async (version) =>
      (await running("containers")).filter(({ JobVersion }) => JobVersion === jobVersions.get(version)).length,
  };
}

function configuration(directory, socket) {
  return `
data_dir = "${directory}/nomad"
bind_addr = "127.0.0.1"
disable_update_check = true
advertise {
  http = "127.0.0.1"
  rpc = "127.0.0.1"
  serf = "127.0.0.1"
}
server {
  enabled = true
  bootstrap_expect = 1
}
client {
  enabled = true
  servers = ["127.0.0.1:4647"]
  network_interface = "lo"
  cpu_total_compute = 50000
  memory_total_mb = 50000
  gc_max_allocs = 1000
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
  }
}
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
plugin "raw_exec" {
  config {
    enabled = true
  }
}
plugin "docker" {
  config {
    endpoint = "unix://${socket}"
    gc {
      image = false
    }
  }
}
`;
}
