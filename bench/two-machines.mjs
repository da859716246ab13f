// A cluster of two machines in the benchmark's sandbox. The second machine is a network namespace with its own /run.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../scripts/prepare.mjs";
import { startDaemon, until } from "./peers/daemon.mjs";
import { jsonClient } from "./peers/json-client.mjs";

export const ips = ["10.77.0.1", "10.77.0.2"];
const onSecond = ["--net=/run/netns/second", "--"];

export async function sh(script) {
  return (await promisify(execFile)("sh", ["-ec", script])).stdout;
}

/** Returns the words that run a command on a machine. */
function onMachine(index) {
  return index === 0 ? ["env"] : ["nsenter", `--target=${readFileSync("second.pid", "utf8").trim()}`, "--net", "--mount", "--wd"];
}

export const shOn = (index, script) => sh(`${onMachine(index).join(" ")} sh -ec '${script}'`);

/** Starts a Docker Engine on a machine, and returns a socket that both machines can use. */
export async function startEngine(index) {
  const data = join(process.cwd(), `docker${index}`);
  const hosts = [`${data}.sock`, "/run/docker.sock"].map((path) => `--host=unix://${path}`);
  const command = ["dockerd", ...hosts, "--storage-driver=overlay2", `--data-root=${data}`];
  startDaemon(`docker${index}.log`, "env", [...onMachine(index), ...command]);
  await until(() => shOn(index, "docker version"));
  return `${data}.sock`;
}

export async function addSecondNamespace() {
  await sh(`ip netns add second; ip link add eth0 type veth peer name eth0 netns second
    ip addr add ${ips[0]}/24 dev eth0; ip link set eth0 up
    ip -n second addr add ${ips[1]}/24 dev eth0; ip -n second link set eth0 up; ip -n second link set lo up`);
  const holder = "mount -t tmpfs tmpfs /run; echo $$ > second.pid; exec sleep infinity";
  startDaemon("second.log", "nsenter", [...onSecond, "unshare", "--mount", "sh", "-ec", holder]);
  await until(() => sh("cat second.pid"));
}

/** Starts the first machine in the current directory, after `addSecondNamespace`. */
export async function startCluster(flags, mesolite = join(root, "bin/mesolite")) {
  const output = await startMachine(mesolite, 0, ["init"], flags);
  const password = /^Password: (\S+)/m.exec(output)[1];
  const auth = `admin:${password}`;
  const { ca, marathon } = JSON.parse(await sh("cat $(find m0 -name context.json)"));
  return {
    access: { auth, ca },
    loginCommand: `echo ${password} | ${/mesolite login .*/.exec(output)[0]} --principal admin --password-stdin`,
    addSecondMachine: (role = "agent") =>
      startMachine(mesolite, 1, ["join", [...output.matchAll(/sudo mesolite join (\S+)/g)][role === "master" ? 0 : 1][1]], []),
    agentPids: () => ips.map((_, index) => Number.parseInt(readFileSync(`m${index}/run/agent.pid`, "utf8"))),
    api: jsonClient(marathon[0], { auth, ca }),
  };
}

async function startMachine(mesolite, index, words, flags) {
  const name = `m${index}`;
  const options = ["--foreground", "--ip", ips[index], "--name", name, "--dir", join(process.cwd(), name)];
  const command = [mesolite, ...words, ...options, "--", ...flags];
  startDaemon(`${name}.log`, "env", [...onMachine(index), ...command]);
  await until(async () => readFileSync(`${name}.log`, "utf8").includes("is ready in the cluster"));
  return readFileSync(`${name}.log`, "utf8");
}

/** Returns the `ssh` command for a machine. It uses the same cipher as the agents, which is faster than its default. */
export async function startSsh(index = 1) {
  const sshd = (await sh("which sshd || :")).trim();
  if (sshd === "") return console.error("volumes: the move has no baseline, because sshd is not on the PATH");
  // The sandbox gets its own accounts, so that the login depends on nothing of this machine's root user.
  await sh(`mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N '' -f key; echo "* $(cat key.pub)" > known_hosts
    { echo "root:*:0:0::$PWD:/bin/sh"; echo 'sshd:*:65533:65534::/:/bin/false'; grep -Ev '^(root|sshd):' /etc/passwd; } > passwd
    echo 'root:*:::::::' > shadow; mount --bind passwd /etc/passwd; mount --bind shadow /etc/shadow`);
  const key = join(process.cwd(), "key");
  const options = [`-oListenAddress=${ips[index]}`, `-oAuthorizedKeysFile=${key}.pub`, "-oStrictModes=no", "-oMaxSessions=100"];
  startDaemon("sshd.log", "env", [
    ...(index === 1 ? ["nsenter", ...onSecond] : []),
    sshd,
    "-De",
    "-f/dev/null",
    `-h${key}`,
    ...options,
  ]);
  const ssh = `ssh -F /dev/null -i ${key} -c aes256-gcm@openssh.com -oBatchMode=yes -oUserKnownHostsFile=${process.cwd()}/known_hosts`;
  await until(() => sh(`${ssh} ${ips[index]} echo ready`));
  return ssh;
}
