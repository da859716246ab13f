/**
 * Hosts that also have their own /run and /etc, and a private Docker Engine at the default socket path. Daemons can therefore run
 * with their default flags. /etc/resolv.conf is a symlink into /run, as with systemd-resolved.
 */
import { execFile } from "node:child_process";
import { mkdirSync } from "node:fs";
import { promisify } from "node:util";
import { importImage } from "../../docker/image.ts";
import { startPrivateDockerd } from "../../docker/private-dockerd.ts";
import { type PrivatePodman, startPrivatePodman } from "../../docker/private-podman.ts";
import { type Program, repository, start } from "../program.ts";
import type { Host } from "./hosts.ts";

export const taskImage = "vip-task";
export const taskProgram = `${repository}/tests/network/vip-task.mjs`;

export interface Machine {
  readonly host: Host;
  readonly engine: PrivatePodman;
  /** Starts a shell line. The programs in bin/ are on the PATH. */
  start(line: string): Program;
  /** Runs a shell line, and returns its output. @throws if it fails */
  run(line: string): Promise<string>;
  stop(): Promise<void>;
}

export async function startMachine(
  host: Host,
  directory: string,
  resolvConf: string,
  engineKind: "docker" | "podman" = "docker",
): Promise<Machine> {
  for (const name of ["etc", "work"]) mkdirSync(`${directory}/${name}`, { recursive: true });
  const engine = await (engineKind === "docker" ? startPrivateDockerd : startPrivatePodman)({ netns: host.netns });
  const setup = [
    "mount -t tmpfs run /run",
    `mount -t overlay etc -o lowerdir=/etc,upperdir=${directory}/etc,workdir=${directory}/work /etc`,
    `printf '${resolvConf}' > /run/stub-resolv.conf`,
    "ln -sf ../run/stub-resolv.conf /etc/resolv.conf",
    `ln -s ${engine.socket} /run/docker.sock`,
    // Docker sets this policy only if IP forwarding was off. Podman never sets it.
    ...(engineKind === "docker" ? ["/usr/sbin/iptables -P FORWARD DROP"] : []),
    "echo ready",
    "exec sleep 3600",
  ];
  const holder = start("/usr/bin/nsenter", [...host.prefix.slice(1), "unshare", "--mount", "sh", "-ec", setup.join("\n")]);
  const stop = async (): Promise<void> => {
    await holder.stop();
    await engine.stop();
  };
  try {
    await holder.waitForOutput("ready");
    importImage(engine.socket, taskImage, {
      programs: [process.execPath, "/usr/bin/dash"],
      copies: [taskProgram],
      links: { "/bin/sh": "/usr/bin/dash" },
    });
  } catch (error) {
    await stop();
    throw error;
  }
  const enter = ["--target", `${holder.pid}`, "--mount", "--net", "/bin/sh", "-c"];
  const env = { PATH: `${repository}/bin:${process.env["PATH"]}:/usr/sbin` };
  return {
    host,
    engine,
    stop,
    start: (line) => start("/usr/bin/nsenter", [...enter, `exec ${line}`], { env, withServiceDiscovery: true }),
    run: async (line) => {
      const { stdout, stderr } = await promisify(execFile)("/usr/bin/nsenter", [...enter, line], { env, timeout: 60_000 });
      return stdout + stderr;
    },
  };
}
