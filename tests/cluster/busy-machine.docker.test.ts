// The only machine of a cluster has one CPU and a slow disk. Its tasks request and use 50 CPUs, and write without a pause.
import { expect, onTestFailed, onTestFinished, test } from "vitest";
import type { ClusterStatus } from "@mesolite/api";
import { importImage } from "../docker/image.ts";
import { eventually } from "../support/eventually.ts";
import { openTestMachines, parseInitOutput, type TestMachine } from "../support/machines/cluster-machines.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";

const slow = { tags: ["slow"], retry: 0, timeout: 900_000 };
/** Twice the time after which the master gives up an agent. */
const loadMs = 50_000;
const diskBytesPerSec = 8_000_000;
const daemons = ["member", "zookeeper", "master", "marathon", "agent", "dns", "proxy"];

const load = `until [ -e /tmp/load/go ]; do busybox sleep 1; done
for i in 1 2 3 4 5; do busybox timeout 240 sh -c 'while :; do :; done' spinner & done
busybox timeout 240 sh -c 'while busybox dd if=/dev/zero of=$MESOS_SANDBOX/file bs=128k count=64 oflag=direct conv=fsync status=none; do :; done' writer &
exec busybox sleep 600`;

async function openMachines(): Promise<Readonly<Record<"server" | "laptop", TestMachine>>> {
  const scratch = scratchDir("busy-machine");
  onTestFinished(scratch.remove);
  const machines = await openTestMachines({ directory: scratch.path, names: ["server", "laptop"], diskGiB: 4 });
  let logs = "";
  onTestFailed(() => console.error(logs));
  onTestFinished(() => {
    logs = machines.logTails();
    return machines.close();
  });
  for (const machine of Object.values(machines.byName)) await machine.install();
  return machines.byName;
}

/** Writes a control file of the machine's own cgroup, with cgroup v2 or else v1. */
async function limit(machine: TestMachine, v2: string, v1: string): Promise<void> {
  await machine.run(`cd /sys/fs/cgroup; if [ -e cgroup.controllers ]; then echo ${v2}; else echo ${v1}; fi`);
}

test(
  "a machine whose tasks overload its CPU and its disk keeps its leaders and its agent, and removes them",
  slow,
  async (context) => {
    need(context, "root", "netns", "cgroupV1", "docker", "zookeeper", "busybox");
    const { server, laptop } = await openMachines();
    const lastCpu = "$(grep Cpus_allowed_list /proc/self/status | grep -o '[0-9]*$')";
    await limit(server, `${lastCpu} > cpuset.cpus`, `${lastCpu} > cpuset/cpuset.cpus`);
    await server.run("ip route add default dev eth0; mkdir /tmp/load");
    importImage(await server.startEngine(), "box", { programs: ["/bin/busybox", "/bin/sh"] });
    server.resources = "cpus:52;mem:8192";
    const { login, password } = parseInitOutput(await server.setUp("init"));
    await laptop.run(`echo ${password} | ${login} --principal admin --password-stdin`);

    const [disk, device] = (await server.run("findmnt -rno SOURCE,MAJ:MIN /var/lib/mesolite")).trim().split(/\s+/);
    const app = { cmd: load, cpus: 5, mem: 64, instances: 5 };
    const container = {
      type: "DOCKER",
      // With cgroup v1, the machine's limit does not apply to the cgroups below it.
      docker: { image: "box", parameters: [{ key: "device-write-bps", value: `${disk}:${diskBytesPerSec / 10}` }] },
      volumes: [{ hostPath: "/tmp/load", containerPath: "/tmp/load", mode: "RO" }],
    };
    laptop.write("commands.json", JSON.stringify({ ...app, id: "/commands" }));
    laptop.write("containers.json", JSON.stringify({ ...app, id: "/containers", container }));
    await laptop.run("mesolite apply commands.json; mesolite apply containers.json");
    const pidsOf = async (pattern: string): Promise<string[]> =>
      (await server.attempt(`pgrep -f '${pattern}'`)).output.match(/\d+/g) ?? [];
    const daemonPids = (): Promise<string[]> =>
      Promise.all(daemons.map(async (name) => `${Number.parseInt(await server.run(`cat ${server.dir}/run/${name}.pid`), 10)}`));
    const elections = (): Promise<string> =>
      server.run(
        `cd ${server.dir}/log; grep -iE 'elected|lead(er|ing)|(re-?)?registered|unreachable|disconnected' master.log marathon.log agent.log`,
      );
    const before = { pids: await daemonPids(), elections: await elections() };

    await limit(
      server,
      `${device} wbps=${diskBytesPerSec} > io.max`,
      `${device} ${diskBytesPerSec} > blkio/blkio.throttle.write_bps_device`,
    );
    await server.run("touch /tmp/load/go");
    // Idle daemons need so little CPU that they would survive without priority. These clients time out as followers do.
    const urls = `'https://${server.ip}:8443/v2/apps?client=[1-130]'`;
    const clients = `curl -skZ --parallel-immediate --parallel-max 130 -m 4 -u admin:${password} ${urls}`;
    laptop.start(`for i in $(seq ${loadMs / 5_000}); do ${clients} > /dev/null 2>&1 & sleep 5; done; wait`);
    for (const endMs = performance.now() + loadMs; performance.now() < endMs;) {
      const { masterLeader, marathonLeader, machines, warnings } = await laptop.json<ClusterStatus>(
        "sleep 2; mesolite cluster status --json",
      );
      expect([masterLeader, marathonLeader, machines[0]?.health, warnings]).toEqual(["server", "server", "ready", []]);
    }
    const [spinners, writers] = [await pidsOf("^sh -c .* spinner$"), await pidsOf("^sh -c .* writer$")];
    expect([spinners.length, writers.length]).toEqual([50, 10]);

    // The throttle of this disk ignores priorities, so they are read from the kernel.
    const priorities = (pids: readonly string[]): Promise<string> =>
      server.run(
        `for pid in ${pids.join(" ")}; do echo $(ionice -p $pid) $(grep -c mesolite-daemons /proc/$pid/cgroup); done | sort -u`,
      );
    const [ofDaemons, ofTasks] = [
      await priorities(before.pids),
      await priorities([...writers, ...(await pidsOf("[l]og-writer|[s]etsid -f true"))]),
    ];

    await laptop.run("mesolite remove --yes /containers; mesolite remove --yes /commands");
    await eventually("the tasks have stopped", async () => (await pidsOf("^busybox sleep 600")).length === 0);
    expect({ pids: await daemonPids(), elections: await elections() }).toEqual(before);
    expect(ofDaemons).toBe("realtime: prio 7 1\n");
    expect(ofTasks).toMatch(/^none: prio \d 0\n$/);
  },
);
