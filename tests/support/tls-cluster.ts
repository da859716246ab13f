import { readFileSync } from "node:fs";
import { onTestFinished } from "vitest";
import { type Program, start } from "./program.ts";
import { freePorts } from "./scratch.ts";

/** The identities that `mesolite certs` issues certificates for. */
export type Owner = "master" | "agent" | "marathon" | "dns" | "you";

/** Returns the TLS environment variables for an identity. */
export function variablesOf(certificates: string, owner: Owner, more: Record<string, string> = {}): Record<string, string> {
  const lines = readFileSync(`${certificates}/${owner}.env`, "utf8").trim().split("\n");
  return { ...Object.fromEntries(lines.map((line) => line.replaceAll("'", "").split("=") as [string, string])), ...more };
}

/**
 * Returns functions that start each daemon of a cluster with a given environment. All daemons are killed when the test finishes.
 */
export async function startableCluster(under: string) {
  const [master = 0, agent = 0, marathon = 0, https = 0] = await freePorts(4);
  const directory = `${under}/${master}`;
  const here = ["--ip=127.0.0.1", "--no-hostname_lookup"];
  const agentFlags = [
    ...here,
    `--port=${agent}`,
    `--master=127.0.0.1:${master}`,
    `--work_dir=${directory}/agent`,
    `--runtime_dir=${directory}/run`,
    `--fetcher_cache_dir=${directory}/fetch`,
    "--registration_backoff_factor=100ms",
    "--resources=cpus:2;mem:512;ports:[31000-31100]",
  ];
  const running: Program[] = [];
  onTestFinished(async () => {
    for (const program of running) await program.stop("SIGKILL");
    await start("mesos-agent", [...agentFlags, "--recover=cleanup"]).exited(20_000);
  });
  const marathonFlags = [`--master=127.0.0.1:${master}`, "--hostname=127.0.0.1", `--data_dir=${directory}/marathon`];
  const daemon = (program: string, flags: readonly string[], env: Record<string, string>): Program => {
    const started = start(program, flags, { env });
    running.push(started);
    return started;
  };
  return {
    ports: { master, agent, marathon, https },
    master: (env: Record<string, string>) =>
      daemon("mesos-master", [...here, `--port=${master}`, `--work_dir=${directory}/master`], env),
    agent: (env: Record<string, string>) => daemon("mesos-agent", agentFlags, env),
    marathon: (env: Record<string, string>, ...flags: string[]) =>
      daemon(
        "marathon",
        [
          ...marathonFlags,
          "--http_address=127.0.0.1",
          `--http_port=${marathon}`,
          "--https_address=127.0.0.1",
          `--https_port=${https}`,
          ...flags,
        ],
        env,
      ),
  };
}
