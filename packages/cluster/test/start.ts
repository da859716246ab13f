/** Starts daemons from flags as their programs do, each with its own directories and no host-wide state. */
import { join } from "node:path";
import { type AgentOptions, agentOptionsFromFlags, startAgent } from "@mesolite/agent-server";
import { marathonOptionsFromFlags, startMarathon } from "@mesolite/marathon-server";
import { type MasterOptions, masterOptionsFromFlags, startMaster } from "@mesolite/master-server";
import {
  createLogger,
  type Flags,
  type FlagsOutcome,
  type FlagTable,
  type Logger,
  parseMarathonFlags,
  parseStoutFlags,
  readTextFile,
} from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import type { Daemon } from "@mesolite/service";
import type { MarathonOptions } from "../../marathon-server/src/marathon-options.ts";

const quiet = createLogger({ program: "test", quiet: true });
const here = ["--ip=127.0.0.1", "--no-hostname_lookup", "--port=0"];
const rest = { program: "test", env: {}, readFile: readTextFile, version: "1" };

function given<Table extends FlagTable>(outcome: FlagsOutcome<Table>): Flags<Table> {
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return outcome.flags;
}

export function masterOptions(argv: readonly string[], log: Logger = quiet): Promise<MasterOptions> {
  const flags = given(parseStoutFlags({ ...rest, specs: masterFlags, argv: [...here, "--registry=in_memory", ...argv] }));
  return masterOptionsFromFlags(flags, log);
}

export async function master(...argv: readonly string[]): Promise<Daemon> {
  return startMaster(await masterOptions(argv));
}

/**
 * @param dir a directory that no other agent uses
 * @param argv if it has `--ip`, it must also have `--port`
 */
export function agentOptions(
  dir: string,
  of: Daemon | string,
  argv: readonly string[],
  log: Logger = quiet,
): Promise<AgentOptions> {
  const defaults = [
    ...["work_dir", "runtime_dir", "fetcher_cache_dir"].map((name) => `--${name}=${join(dir, name)}`),
    `--master=${typeof of === "string" ? of : new URL(of.url).host}`,
    "--containerizers=mesos",
    "--isolation=posix/cpu,posix/mem",
    "--no-systemd_enable_support",
    "--registration_backoff_factor=1ms",
  ];
  const address = argv.some((flag) => flag.startsWith("--ip=")) ? ["--no-hostname_lookup"] : here;
  return agentOptionsFromFlags(
    given(parseStoutFlags({ ...rest, specs: agentFlags, argv: [...address, ...defaults, ...argv] })),
    log,
  );
}

export async function agent(dir: string, of: Daemon, ...argv: readonly string[]): Promise<Daemon> {
  return startAgent(await agentOptions(dir, of, argv));
}

export function marathonOptions(dir: string, of: Daemon | string, argv: readonly string[]): MarathonOptions {
  const own = { "--hostname": "127.0.0.1", "--http_address": "127.0.0.1", "--http_port": "0", "--data_dir": dir };
  const defaults = Object.entries(own).flatMap((flag) => (argv.includes(flag[0]) ? [] : flag));
  const address = ["--master", typeof of === "string" ? of : new URL(of.url).host];
  return marathonOptionsFromFlags(
    given(parseMarathonFlags({ ...rest, specs: marathonFlags, argv: [...address, ...defaults, ...argv] })),
    quiet,
  );
}

export function marathon(dir: string, of: Daemon, ...argv: readonly string[]): Promise<Daemon> {
  return startMarathon(marathonOptions(dir, of, argv));
}

/** @param login `PRINCIPAL:SECRET`, or `Bearer TOKEN` */
export function ask(url: string, login?: string, method = "GET"): Promise<Response> {
  return fetch(url, {
    method,
    redirect: "manual",
    headers: login === undefined ? {} : { Authorization: login.startsWith("Bearer ") ? login : `Basic ${btoa(login)}` },
  });
}
