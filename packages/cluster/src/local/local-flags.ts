import { tmpdir } from "node:os";
import { join } from "node:path";
import { agentFlags, flag, type Flags, type FlagSpec, masterFlags } from "@mesolite/runtime";

/** What `mesos-local` sets for its daemons itself. */
const decided: ReadonlySet<string> = new Set(["zk", "master", "runtime_dir", "fetcher_cache_dir", "advertise_port"]);

const ownFlags: readonly FlagSpec[] = [
  flag("num_slaves", "int", "1", "How many agents to start"),
  flag("ip", "string", "127.0.0.1", "Address to listen on", { extraEnv: "LIBPROCESS_IP" }),
  flag("port", "int", "5050", "Port of the master; the agents have the next ones"),
  flag("work_dir", "path", join(tmpdir(), "mesos/work"), "Directory for all that master and agents must remember"),
];

/** Flags of `mesos-local`: its own, and whatever master and agents have besides. */
export const localFlags: readonly FlagSpec[] = [ownFlags, masterFlags, agentFlags].reduce((all, table) => [
  ...all,
  ...table.filter(({ name }) => !decided.has(name) && !all.some((known) => known.name === name)),
]);

const own: ReadonlySet<string> = new Set(ownFlags.map(({ name }) => name));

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
