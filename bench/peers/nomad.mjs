// Nomad agents that are both server and client, with state on disk (not `-dev`, which keeps it in memory).
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { containerCommand } from "../docker-engine.mjs";
import { sh } from "../two-machines.mjs";
import { startDaemon, until } from "./daemon.mjs";
import { jsonClient } from "./json-client.mjs";
import { batch, check, image, instances, serverCommand } from "./service.mjs";

export async function start({ directory, socket, isChecked }) {
  const ip = "127.0.0.1";
  writeFileSync(`${directory}/nomad.hcl`, configuration({ directory, socket, ip }, [ip], "lo"));
  startDaemon(`${directory}/nomad.log`, "nomad", ["agent", `-config=${directory}/nomad.hcl`]);
  const api = jsonClient(`http://${ip}:4646/v1`);
  await until(async () => (await api("/nodes")).some((node) => node.Status === "ready"), 20);
  return driver(api, isChecked);
}

export async function startCluster({ machines }) {
  const ips = machines.map(({ ip }) => ip);
  await sh(`nomad tls ca create; nomad tls cert create -server ${ips.map((ip) => `-additional-ipaddress=${ip}`).join(" ")}`);
  const files = ["nomad-agent-ca.pem", "global-server-nomad.pem", "global-server-nomad-key.pem"];
  writeFileSync("cluster.hcl", clusterConfiguration(ips, files));
  for (const machine of machines) {
    const file = `${machine.directory}/nomad.hcl`;
    writeFileSync(file, configuration(machine, ips, "eth0"));
    machine.start("nomad", ["nomad", "agent", `-config=${file}`, "-config=cluster.hcl"]);
  }
  const [ca, cert, key] = files.map((file) => readFileSync(file));
  const apiOf = (ip) => jsonClient(`https://${ip}:4646/v1`, { ca, cert, key });
  const first = apiOf(ips[0]);
  await until(async () => (await first("/nodes")).filter((node) => node.Status === "ready").length === ips.length);
  const [leader] = (await first("/status/leader")).split(":");
  return { ...driver(apiOf(leader), true), leaderIps: async () => [leader] };
}

function driver(api, isChecked) {
  const running = async (id) => (await api(`/job/${id}/allocations`)).filter(({ ClientStatus }) => ClientStatus === "running");
  const submit = (ID, Count, task, group) => {
    // By default, Nomad waits for 10 s after each batch of an update. Marathon always waits for 2 s if the app has no checks.
    const Update = { MaxParallel: batch, HealthCheck: isChecked ? "checks" : "task_states", MinHealthyTime: 0 };
    const Tasks = [{ Name: ID, Resources: { CPU: 10, MemoryMB: 32 }, LogConfig: { MaxFiles: 2, MaxFileSizeMB: 2 }, ...task }];
    const TaskGroups = [{ Name: ID, Count, Update, EphemeralDisk: { SizeMB: 10 }, Tasks, ...group }];
    return api("/jobs", { Job: { ID, Type: "service", Datacenters: ["dc1"], TaskGroups } });
  };
  const jobVersions = new Map();
  return {
    runCommands: (count) => submit("commands", count, { Driver: "raw_exec", Config: { command: "/bin/sleep", args: ["1000"] } }),
    runningCommands: async () => (await running("commands")).length,
    stopCommands: () => api("/job/commands", undefined, "DELETE"),
    async runContainers(version) {
      const [command, ...args] = isChecked ? serverCommand("$NOMAD_PORT_http") : containerCommand;
      const Config = { image, command, args, network_mode: "host" };
      await submit(
        "containers",
        instances,
        { Driver: "docker", Config, Env: { PEERS_VERSION: version } },
        isChecked && checkedGroup(),
      );
      jobVersions.set(version, (await api("/job/containers")).Version);
    },
    readyContainers: async (version) =>
      (await running("containers"))
        .filter(
          ({ JobVersion, DeploymentStatus }) =>
            JobVersion === jobVersions.get(version) && (!isChecked || DeploymentStatus?.Healthy),
        )
        .map(({ NodeName }) => NodeName),
  };
}

function checkedGroup() {
  const Checks = [{ Type: "http", Path: check.path, Interval: check.intervalSeconds * 1e9, Timeout: check.timeoutSeconds * 1e9 }];
  return {
    Networks: [{ DynamicPorts: [{ Label: "http" }] }],
    Services: [{ Name: "containers", Provider: "nomad", PortLabel: "http", Checks }],
  };
}

function clusterConfiguration(ips, [ca, cert, key]) {
  return `
server {
  encrypt = "${randomBytes(32).toString("base64")}"
  server_join {
    retry_join = ${JSON.stringify(ips)}
    retry_interval = "1s"
  }
}
tls {
  http = true
  rpc = true
  ca_file = "${ca}"
  cert_file = "${cert}"
  key_file = "${key}"
  verify_server_hostname = true
  verify_https_client = true
}
`;
}

function configuration({ directory, socket, ip }, servers, networkInterface) {
  return `
data_dir = "${directory}/nomad"
bind_addr = "${ip}"
disable_update_check = true
advertise {
  http = "${ip}"
  rpc = "${ip}"
  serf = "${ip}"
}
server {
  enabled = true
  bootstrap_expect = ${servers.length}
}
client {
  enabled = true
  servers = ${JSON.stringify(servers.map((server) => `${server}:4647`))}
  network_interface = "${networkInterface}"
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
