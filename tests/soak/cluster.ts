// One master and one agent from `mesolite init`, and a laptop with a registry and the contexts of two deployers and two CI jobs. All
// names and addresses exist only in the machines' namespaces, so several runs can share a host.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { importImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import {
  openTestMachines,
  parseInitOutput,
  type TestMachine,
  type TestMachines,
  testNetwork,
} from "../support/machines/cluster-machines.ts";

export const deployers = ["ann", "bob"] as const;
export type Deployer = (typeof deployers)[number];
export type SoakMachines = TestMachines<"laptop" | "master" | "agent">;

export const team = "team";
/** The deployer of the team `careless`. */
export const carelessUser = "carl";
/** The tokens of CI. The second one is limited to the projects `pr-*`. */
export const [ciUser, previewUser] = ["ci", "previews"] as const;
export const registry = `${testNetwork}.11:5000`;
export const boxImage = `${registry}/box:1`;
export const hostPath = "/var/lib/shared";
/** A path that the team may mount, and that does not exist. */
export const missingPath = "/var/lib/disk";
/** Generous, because the host may be busy. Only a failing run waits this long. */
export const waitMs = 180_000;
const backupPath = "/run/backups";

export interface Cluster {
  readonly laptop: TestMachine;
  readonly servers: readonly [master: TestMachine, agent: TestMachine];
}

export function openMachines(directory: string, release: string | undefined): Promise<SoakMachines> {
  const backups = { [backupPath]: join(directory, "backups") };
  mkdirSync(backups[backupPath]);
  return openTestMachines({
    directory,
    names: ["laptop", "master", "agent"],
    mounts: { master: backups, agent: backups },
    releases: release === undefined ? [] : [release],
    diskGiB: 8,
  });
}

export async function startCluster({ byName }: SoakMachines, release: string | undefined): Promise<Cluster> {
  const { laptop, master, agent } = byName;
  await Promise.all([laptop, master, agent].map((machine) => provision(machine, release)));
  const [welcome] = await Promise.all([master.setUp("init"), startRegistry(laptop)]);
  const { agentToken, login } = parseInitOutput(welcome);
  await master.run(
    `mesolite team add ${team} --host-path ${hostPath} --host-path ${missingPath}; mesolite team add careless --limit disk=200MB`,
  );
  const addDeployers = async (): Promise<void> => {
    // The last login selects the default context, so the tokens come first.
    for (const [name, scope] of [
      [ciUser, ""],
      [previewUser, "--projects 'pr-*'"],
    ]) {
      const [token] = /mesolite_\S+/.exec(await master.run(`mesolite token create ${name} --team ${team} ${scope}`)) ?? [];
      await eventually(`${name} logs in`, () => laptop.run(`MESOLITE_TOKEN=${token} ${login} --name ${name}`), waitMs);
    }
    for (const name of [carelessUser, ...deployers]) {
      const { password } = await master.json<{ password: string }>(
        `mesolite user add ${name} --role deployer --group /${name === carelessUser ? "careless" : team} --json`,
      );
      const lines = `echo ${password} | ${login} --name ${name} --principal ${name} --password-stdin`;
      await eventually(`${name} logs in`, () => laptop.run(lines), waitMs);
      laptop.write(
        name === carelessUser ? "careless.netrc" : ".netrc",
        `machine ${master.ip} login ${name} password ${password}\n`,
      );
    }
  };
  await Promise.all([agent.setUp(`join ${agentToken}`), addDeployers()]);
  await master.run(`mesolite config set backup.repository=${backupPath} backup.schedule=off agent.cgroups_pids_limit=500`);
  laptop.write(".gitconfig", "[user]\nname = deployer\nemail = deployer@example.com\n[init]\ndefaultBranch = main\n");
  // The commands for the tested project must not confuse its service `db` with this one.
  laptop.write("neighbour/compose.yaml", `services: { db: { image: "${boxImage}" } }`);
  await laptop.run("cd neighbour; mesolite apply");
  return {
    laptop,
    servers: [master, agent],
  };
}

/** Returns a command for the laptop that calls Marathon's API as a deployer. */
export function curlCommand({ servers: [master] }: Cluster, path: string): string {
  return `curl -ksSn --fail-with-body --max-time 60 'https://${master.ip}:8443${path}'`;
}

export async function cutPower(machine: TestMachine): Promise<void> {
  await machine.powerOff();
  await machine.boot();
  await startServices(machine);
  await machine.setUp("join");
}

async function provision(machine: TestMachine, release: string | undefined): Promise<void> {
  // Retained volumes reserve much more disk than they use.
  machine.resources += ";disk:1000000";
  await machine.install(release);
  await machine.run(
    `mkdir -pm 777 ${hostPath}; mkdir -p /etc/docker; echo '{"insecure-registries":["${registry}"]}' > /etc/docker/daemon.json`,
  );
  await startServices(machine);
}

async function startServices(machine: TestMachine): Promise<void> {
  await machine.run("ip route add default dev eth0");
  await machine.startEngine();
}

async function startRegistry(laptop: TestMachine): Promise<void> {
  laptop.write(
    "registry.yml",
    `{ version: 0.1, storage: { filesystem: { rootdirectory: /tmp/registry } }, http: { addr: "${registry}" } }`,
  );
  await laptop.start("exec docker-registry serve registry.yml").waitForOutput("listening on", waitMs);
  const applets = ["sh", "sleep", "cat", "ls", "mkdir", "sync", "hostname", "false"];
  importImage(laptop.pathOf("/run/docker.sock"), boxImage, {
    programs: ["/bin/busybox"],
    links: Object.fromEntries(applets.map((name) => [`/bin/${name}`, "busybox"])),
    changes: ['CMD ["sh", "-c", "trap exit TERM; sleep 100000 & wait"]', "ENV PATH=/bin"],
  });
  await laptop.run(`docker push ${boxImage}`);
}
