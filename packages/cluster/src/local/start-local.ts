import { resolve } from "node:path";
import { agentOptionsFromFlags, startAgent } from "@mesolite/agent-server";
import { masterOptionsFromFlags, startMaster } from "@mesolite/master-server";
import { type Flags, type FlagTable, type Logger, parseStoutFlags, readTextFile } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import { Cleanup, type Daemon, StartError } from "@mesolite/service";
import { agentShare } from "../agent-share.ts";
import { environmentFrom, type LocalFlags } from "./local-flags.ts";

/** The maximum number of agents, the same as for `mesolite up`. Each agent needs a port and a launch helper process. */
const maxAgents = 64;

const maxPort = 65_535;

/**
 * Starts `mesos-local`, which runs a master and its agents in this process.
 * @throws StartError that names the invalid flag
 */
export function startLocal(flags: LocalFlags, log: Logger): Promise<Daemon> {
  const cleanup = new Cleanup();
  return cleanup.guard(() => start(flags, log, cleanup));
}

async function start(flags: LocalFlags, log: Logger, cleanup: Cleanup): Promise<Daemon> {
  const count = flags.num_slaves;
  if (count < 0 || count > maxAgents)
    throw new StartError(`mesos-local: --num_slaves=${count}: expected a number from 0 to ${maxAgents}`);
  const dir = resolve(flags.work_dir);
  const ip = flags.ip;
  const port = flags.port;
  if (port < 0 || port + count > maxPort)
    throw new StartError(
      `mesos-local: --port=${port}: expected a number up to ${maxPort - count}, because the agents use the port numbers directly above it`,
    );
  const masterSettings = daemonFlags(flags, "master", masterFlags, { ip, port: `${port}`, work_dir: `${dir}/master` });
  const master = await startMaster(await masterOptionsFromFlags(masterSettings, log));
  cleanup.add(() => master.stop());
  // Use the master's IP address, because its advertised hostname may not resolve to this host.
  const address = `${ip === "0.0.0.0" ? "127.0.0.1" : ip}:${new URL(master.url).port}`;
  const failures = [master.failed];
  for (let index = 0; index < count; index++) {
    const agentSettings = daemonFlags(flags, "agent", agentFlags, {
      // Defaults for a temporary cluster: it is not a system service, it has too few agents to need a long registration backoff,
      // and its resources may change between runs.
      systemd_enable_support: "false",
      registration_backoff_factor: "20ms",
      reconfiguration_policy: "any",
      ip,
      // If the OS chooses the master's port, it also chooses the agents' ports.
      port: `${port === 0 ? 0 : port + 1 + index}`,
      master: address,
      work_dir: `${dir}/agents/${index}/work`,
      runtime_dir: `${dir}/agents/${index}/run`,
      fetcher_cache_dir: `${dir}/agents/${index}/fetch`,
    });
    const options = await agentOptionsFromFlags(agentSettings, log);
    // As in Apache Mesos, each agent offers the whole host. Only ports are split, because no two tasks can use the same port.
    const whole = options.info.resources ?? [];
    const resources = agentShare(whole, index, count, new Set(whole.map(({ name }) => name)));
    const agent = await startAgent({ ...options, info: { ...options.info, resources } });
    cleanup.add(() => agent.stop());
    failures.push(agent.failed);
  }
  return { url: master.url, failed: Promise.race(failures), stop: () => cleanup.run() };
}

/** Builds one daemon's flags. The user's flags override the given defaults. */
function daemonFlags<Table extends FlagTable>(
  given: Flags,
  daemon: string,
  specs: Table,
  defaults: Readonly<Record<string, string>>,
): Flags<Table> {
  const env = {
    ...Object.fromEntries(Object.entries(defaults).map(([name, text]) => [`MESOS_${name.toUpperCase()}`, text])),
    ...environmentFrom(given, specs),
  };
  const outcome = parseStoutFlags({ program: `mesos-${daemon}`, specs, argv: [], env, readFile: readTextFile, version: "" });
  if (outcome.kind === "flags") return outcome.flags;
  throw new StartError(outcome.kind === "refused" ? outcome.message : outcome.text);
}
