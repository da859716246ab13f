import { tmpdir } from "node:os";
import { join } from "node:path";
import { flag, type Flags, type FlagSpec } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import type { loggingFlags } from "@mesolite/service/common-flags";
import { masterFlags } from "@mesolite/master-server/flags";

/** The flags that `mesos-local` sets for its daemons itself. The user cannot pass these flags. */
const managedFlags: ReadonlySet<string> = new Set(["zk", "master", "runtime_dir", "fetcher_cache_dir", "advertise_port"]);

export const ownLocalFlags = [
  flag("num_slaves", "int", "1", "Number of agents to start"),
  flag("ip", "string", "127.0.0.1", "IP address to listen on", { extraEnv: "LIBPROCESS_IP" }),
  flag("port", "int", "5050", "Port of the master. The agents use the next consecutive port numbers"),
  flag("work_dir", "path", join(tmpdir(), "mesos/work"), "Directory for the persistent state of the master and the agents"),
] as const;

/** The flags of `mesos-local`: its own, plus the remaining master and agent flags. */
export const localFlags = [ownLocalFlags, masterFlags, agentFlags].reduce<readonly FlagSpec[]>(
  (all, table) => [...all, ...table.filter(({ name }) => !managedFlags.has(name) && !all.some((known) => known.name === name))],
  [],
) as readonly (typeof ownLocalFlags | typeof loggingFlags)[number][];

/** This type lists only the flags that `mesos-local` reads itself. The other flags are passed on to the daemons as text. */
export type LocalFlags = Flags<typeof localFlags>;

const own: ReadonlySet<string> = new Set(ownLocalFlags.map(({ name }) => name));

/**
 * Converts the flags that the user set to environment variables for one daemon. Only flags in that daemon's flag table are
 * included.
 */
export function environmentFrom(given: Flags, table: readonly FlagSpec[]): Record<string, string> {
  const texts = given.effective();
  const passed = table.filter(({ name }) => !own.has(name) && !managedFlags.has(name) && given.isSet(name));
  return Object.fromEntries(
    passed.map(({ name, alias = [] }) => {
      const spelling = [name, ...alias].find((one) => texts[one] !== undefined) ?? name;
      return [`MESOS_${name.toUpperCase()}`, texts[spelling] ?? ""];
    }),
  );
}
