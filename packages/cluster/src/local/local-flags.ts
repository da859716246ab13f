import { tmpdir } from "node:os";
import { join } from "node:path";
import { flag, type Flags, type FlagSpec } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import type { loggingFlags } from "@mesolite/service/common-flags";
import { masterFlags } from "@mesolite/master-server/flags";

/** What `mesos-local` sets for its daemons itself. */
const decided: ReadonlySet<string> = new Set(["zk", "master", "runtime_dir", "fetcher_cache_dir", "advertise_port"]);

export const ownLocalFlags = [
  flag("num_slaves", "int", "1", "Number of agents to start"),
  flag("ip", "string", "127.0.0.1", "IP address to listen on", { extraEnv: "LIBPROCESS_IP" }),
  flag("port", "int", "5050", "Port of the master. The agents use the following ports"),
  flag("work_dir", "path", join(tmpdir(), "mesos/work"), "Directory for the persistent state of the master and the agents"),
] as const;

/** Flags of `mesos-local`: its own, and whatever master and agents have besides. */
export const localFlags = [ownLocalFlags, masterFlags, agentFlags].reduce<readonly FlagSpec[]>(
  (all, table) => [...all, ...table.filter(({ name }) => !decided.has(name) && !all.some((known) => known.name === name))],
  [],
) as readonly (typeof ownLocalFlags | typeof loggingFlags)[number][];

/** The type lists only the flags that `mesos-local` reads itself. It passes the others on to the daemons as text. */
export type LocalFlags = Flags<typeof localFlags>;

const own: ReadonlySet<string> = new Set(ownLocalFlags.map(({ name }) => name));

/** Those flags that were given and that a daemon has, as its environment would hold them. */
export function environmentFrom(given: Flags, table: readonly FlagSpec[]): Record<string, string> {
  const texts = given.effective();
  const passed = table.filter(({ name }) => !own.has(name) && !decided.has(name) && given.isSet(name));
  return Object.fromEntries(
    passed.map(({ name, alias = [] }) => {
      const spelling = [name, ...alias].find((one) => texts[one] !== undefined) ?? name;
      return [`MESOS_${name.toUpperCase()}`, texts[spelling] ?? ""];
    }),
  );
}
