// The settings that make Open MPI start its daemons as tasks, and use the network that the agents use.
import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";

/** @typedef {{ name: string, ip: string, ranks: number, offers: object[] }} Host An agent that runs ranks. */

/**
 * @param {Host[]} hosts
 * @param {string[]} words the user's arguments for mpirun
 */
export function startMpirun(hosts, words, { ownIp, serverUrl }) {
  const settings = {
    // The daemons also check that the first word is a program on their machine, so it cannot be a path on this one.
    plm_rsh_agent: "env remote-shell.mjs",
    plm_rsh_no_tree_spawn: 1,
    ...(!words.some((word) => word.startsWith("oob_tcp_if_")) && { oob_tcp_if_include: subnetOf(ownIp) }),
    // With `mesolite up`, the agents share a machine, and the ranks of different daemons would collide in shared memory.
    ...(hosts.every(({ ip }) => isLoopback(ip)) && !words.includes("btl") && { btl: "self,tcp" }),
  };
  const options = [
    ...["-n", String(hosts.reduce((sum, { ranks }) => sum + ranks, 0))],
    ...["--host", hosts.map(({ name, ranks }) => `${name}:${ranks}`).join(), "--do-not-resolve"],
    "--leave-session-attached", // The daemons must stay in the foreground, or their tasks would finish.
    ...["--bind-to", "none"], // Mesos allocates the CPUs.
    ...["--wdir", "/proc/self/cwd"], // Each daemon resolves this path to its own sandbox.
    ...Object.entries(settings).flatMap(([name, value]) => ["--mca", name, String(value)]),
  ];
  const asRoot = process.getuid() === 0 && { OMPI_ALLOW_RUN_AS_ROOT: "1", OMPI_ALLOW_RUN_AS_ROOT_CONFIRM: "1" };
  const env = { ...process.env, ...asRoot, PATH: `${process.env.PATH}:${import.meta.dirname}`, MESOS_MPI_URL: serverUrl };
  return spawn("mpirun", [...options, ...words], { stdio: "inherit", env });
}

/**
 * Returns the script of one task. By default, Open MPI uses every interface, including docker0, whose address is the same on every
 * machine. The script restricts the daemon (oob) and its ranks (btl) to the interface with the agent's address.
 * @param {string} command the command that mpirun would have run with ssh
 */
export function daemonScript(command, agentIp, ownIp) {
  const oob = (ip) => `oob_tcp_if_include "${subnetOf(ip)}"`;
  return `export OMPI_MCA_btl_tcp_if_include=${subnetOf(agentIp)}\n${command.replace(oob(ownIp), oob(agentIp))}\n`;
}

/** Returns the address of this machine's interface that has the route to `ip`. No packet is sent. */
export async function localAddressFor(ip) {
  const socket = createSocket("udp4");
  socket.connect(9, ip);
  await once(socket, "connect");
  const { address } = socket.address();
  socket.close();
  return address;
}

/** Open MPI selects interfaces by subnet. This is the smallest subnet that version 4 matches correctly. */
function subnetOf(ip) {
  return isLoopback(ip) ? "127.0.0.0/8" : `${ip}/31`;
}

/** `mesolite up` uses 127.0.0.x. Other parts of 127.0.0.0/8 can be routed between machines, with `route_localnet`. */
function isLoopback(ip) {
  return ip.startsWith("127.0.");
}
