import { resolve } from "node:path";
import { agentOptionsFromFlags, startAgent } from "@mesolite/agent-server";
import { masterOptionsFromFlags, startMaster } from "@mesolite/master-server";
import { type Flags, type FlagTable, type Logger, parseStoutFlags, readTextFile } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import { Cleanup, type Daemon, StartError } from "@mesolite/service";
import { agentShare } from "../agent-share.ts";
import { environmentFrom, type LocalFlags } from "./local-flags.ts";

/** As many as `up` takes: each has a port, and a process that starts its tasks. */
const maxAgents = 64;

const lastPort = 65_535;

/** `mesos-local`: a master and some agents in this process. @throws StartError naming the flag */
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
  if (port < 0 || port + count > lastPort)
    throw new StartError(
      `mesos-local: --port=${port}: expected a number up to ${lastPort - count}, because the agents use the following ports`,
    );
  const ofMaster = daemonFlags(flags, "master", masterFlags, { ip, port: `${port}`, work_dir: `${dir}/master` });
  const master = await startMaster(await masterOptionsFromFlags(ofMaster, log));
  cleanup.add(() => master.stop());
  // By its address: the name that it has for others need not lead back here.
  const address = `${ip === "0.0.0.0" ? "127.0.0.1" : ip}:${new URL(master.url).port}`;
  const failures = [master.failed];
  for (let index = 0; index < count; index++) {
    const ofAgent = daemonFlags(flags, "agent", agentFlags, {
      // A cluster for a while is no service of this machine, nobody waits for a herd, and what an agent has may change.
      systemd_enable_support: "false",
      registration_backoff_factor: "20ms",
      reconfiguration_policy: "any",
      ip,
      // The system chooses each port where it chooses the master's.
      port: `${port === 0 ? 0 : port + 1 + index}`,
      master: address,
      work_dir: `${dir}/agents/${index}/work`,
      runtime_dir: `${dir}/agents/${index}/run`,
      fetcher_cache_dir: `${dir}/agents/${index}/fetch`,
    });
    const options = await agentOptionsFromFlags(ofAgent, log);
    // Each offers the whole machine, as in the original, but for ports: no two tasks can have the same.
    const whole = options.info.resources ?? [];
    const resources = agentShare(whole, index, count, new Set(whole.map(({ name }) => name)));
    const agent = await startAgent({ ...options, info: { ...options.info, resources } });
    cleanup.add(() => agent.stop());
    failures.push(agent.failed);
  }
  return { url: master.url, failed: Promise.race(failures), stop: () => cleanup.run() };
}

/** The flags of one daemon: what the person gave wins over what is only usual here. */
function daemonFlags<Table extends FlagTable>(
  given: Flags,
  daemon: string,
  specs: Table,
  usual: Readonly<Record<string, string>>,
): Flags<Table> {
  const env = {
    ...Object.fromEntries(Object.entries(usual).map(([name, text]) => [`MESOS_${name.toUpperCase()}`, text])),
    ...environmentFrom(given, specs),
  };
  const outcome = parseStoutFlags({ program: `mesos-${daemon}`, specs, argv: [], env, readFile: readTextFile, version: "" });
  if (outcome.kind === "flags") return outcome.flags;
  throw new StartError(outcome.kind === "refused" ? outcome.message : outcome.text);
}
