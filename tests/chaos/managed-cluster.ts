// A cluster of three master machines from `mesolite init` and `mesolite join`, with the controls for injecting faults.
import { mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { ClusterStatus } from "@mesolite/api";
import { failoverSettings } from "../../packages/member-server/src/components/failover-settings.ts";
import { logFilesOf, openTestMachines, parseInitOutput, type TestMachine } from "../support/machines/cluster-machines.ts";
import type { ChaosCluster, LoadAccess, Member } from "./cluster.ts";
import type { Role } from "./history.ts";

const portOf: Readonly<Record<Role, number>> = { zookeeper: 2281, master: 5050, marathon: 8443, agent: 5051 };
const roles = Object.keys(portOf) as Role[];

/** The daemons keep the timeouts that `init` gives them. The other parameters are those of `addCluster`. */
export async function addManagedCluster(directory: string, run: string): Promise<ChaosCluster> {
  const root = join(directory, "machines");
  mkdirSync(root);
  const machines = await openTestMachines({
    directory: root,
    names: ["a", "b", "c", "load"],
    shared: [join(directory, "worked")],
    env: { CHAOS_RUN: run },
  });
  const { a, b, c, load } = machines.byName;
  const masters = [a, b, c];
  const kills = new Map<string, number>();
  const members = masters.flatMap((machine) => roles.map((role) => managedMember(machine, role, kills)));
  return {
    members,
    loadHost: load.host,
    directory,
    sessionMs: failoverSettings.marathon.zk_session_timeout,
    sharesHosts: true,
    addresses: (role) => masters.map(({ ip }) => `${ip}:${portOf[role]}`),
    start: async () => {
      await Promise.all(masters.map((machine) => machine.install()));
      const { masterToken, password } = parseInitOutput(await a.setUp("init"));
      await Promise.all([b, c].map((machine) => machine.setUp(`join ${masterToken}`)));
      return accessOf(a, password);
    },
    unexpectedExits: async () => unexpectedRestarts(await a.json("mesolite cluster status --json"), kills),
    logFiles: () =>
      new Map(masters.flatMap((machine) => logFilesOf(machine).map((path) => [`${machine.name}-${basename(path)}`, path]))),
    remove: () => machines.close(),
    removeHosts: () => machines.abort(),
  };
}

/** The load reads the stores in ZooKeeper, so it needs the daemons' login. */
function accessOf({ dirOnHost }: TestMachine, password: string): LoadAccess {
  const address = readFileSync(join(dirOnHost, "config/zk-master"), "utf8");
  return {
    caFile: join(dirOnHost, "ca.pem"),
    credential: { principal: "admin", secret: password },
    zookeeperLogin: address.slice("zk://".length, address.lastIndexOf("@")),
  };
}

/** @param kills the number of injected kills for each `MACHINE ROLE` */
export function managedMember(machine: TestMachine, role: Role, kills = new Map<string, number>()): Member {
  const key = `${machine.name} ${role}`;
  return {
    role,
    address: `${machine.ip}:${portOf[role]}`,
    start: () => {}, // The member daemon restarts a daemon that was killed.
    signal: (signal) => {
      if (signal === "SIGKILL") kills.set(key, (kills.get(key) ?? 0) + 1);
      machine.signal(role, signal);
    },
    setLink: (up) => machine.setLink(up),
  };
}

function unexpectedRestarts({ machines }: ClusterStatus, kills: ReadonlyMap<string, number>): string[] {
  return machines.flatMap(({ name: machine, report }) => {
    if (!report) return [`the member daemon of ${machine} does not respond`];
    return report.components.flatMap(({ name, restarts, lastError }) => {
      const killed = kills.get(`${machine} ${name}`) ?? 0;
      return restarts > killed
        ? [`${name} on ${machine} exited ${restarts} times after ${killed} kills; last: ${lastError}`]
        : [];
    });
  });
}
