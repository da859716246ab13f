import type { Result } from "@mesolite/base";
import { displayUrl, type LeaderWatch } from "@mesolite/net";
import { type FlagsInput, mesosVersion, parseStoutFlags } from "@mesolite/runtime";
import { executeFlags } from "./flags.ts";
import { executeOptions, type OptionSources } from "./execute-options.ts";
import { type ExecuteIo, type ExecuteTimes, executeTask } from "./execute-task.ts";

export interface MesosExecuteInput extends Pick<FlagsInput, "argv" | "env" | "readFile"> {
  readonly io: ExecuteIo;
  /** The user that this process runs as. */
  readonly user: string;
  readonly times?: ExecuteTimes;
  /** Watches the leading master of a `zk://` address. The error message names the flag. */
  readonly watchMasters: (url: string) => Promise<Result<LeaderWatch>>;
  /**
   * Returns the masters of a list or of the context in use, or undefined if `master` is neither.
   * @param master undefined if the flag is absent
   */
  readonly groupOf?: (master: string | undefined) => OptionSources["group"];
}

/** Runs mesos-execute and returns its exit status. Never rejects because of invalid input or an unreachable master. */
export async function mesosExecute(input: MesosExecuteInput): Promise<number> {
  const { argv, env, readFile, io, user, times, watchMasters, groupOf } = input;
  const needsMaster = env["MESOS_MASTER"] === undefined && !argv.some((word) => /^--(master|help|version)(=|$)/.test(word));
  const variable = (needsMaster && env["MESOLITE_MASTER"]) || undefined;
  const current = needsMaster ? groupOf?.(variable) : undefined;
  const defaultMaster = current ? displayUrl(current.url) : variable;
  const parsed = parseStoutFlags({
    program: "mesos-execute",
    specs: executeFlags,
    argv: defaultMaster === undefined ? argv : [`--master=${defaultMaster}`, ...argv],
    env,
    readFile,
    version: `mesos ${mesosVersion}`,
  });
  switch (parsed.kind) {
    case "print":
      io.out(parsed.text.trimEnd());
      return 0;
    case "refused":
      io.err(parsed.message);
      return parsed.exitCode;
    case "flags": {
      const master = parsed.flags.master;
      const found = current ?? groupOf?.(master);
      // Credentials from flags replace those of the context.
      const hasLogin = (parsed.flags.principal ?? parsed.flags.token) !== undefined;
      const group = found && hasLogin ? { ...found, url: displayUrl(found.url) } : found;
      const watch = !group && master.startsWith("zk://") ? await watchMasters(master) : undefined;
      if (watch && !watch.ok) {
        io.err(`${watch.error}. See mesos-execute --help`);
        return 1;
      }
      const options = executeOptions(parsed.flags, { user, readFile, masters: watch?.value, group });
      if (!options.ok) {
        io.err(`${options.error}. See mesos-execute --help`);
        return 1;
      }
      for (const warning of parsed.flags.warnings) io.err(warning);
      return executeTask(options.value, io, times);
    }
  }
}
