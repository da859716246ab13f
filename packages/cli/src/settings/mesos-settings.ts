import { join } from "node:path";
import { readSetting, settingFiles } from "./setting-files.ts";
import { hasVariable, type Settings } from "./settings.ts";
import { shellVariables } from "./shell-variables.ts";

export type MesosDaemon = "master" | "slave" | "agent";

/** The variables in /etc/default/mesos* that map to flags. */
const flagsOfVariables: Readonly<Record<MesosDaemon, Readonly<Record<string, string>>>> = {
  master: { ZK: "zk", IP: "ip", PORT: "port", CLUSTER: "cluster", LOGS: "log_dir" },
  slave: { MASTER: "master", IP: "ip", LOGS: "log_dir", ISOLATION: "isolation" },
  agent: { MASTER: "master", IP: "ip", LOGS: "log_dir", ISOLATION: "isolation" },
};

/**
 * Variables that other Mesos packages converted to flags. Mesosphere's packages ignored them silently, and Mesolite ignores them
 * with a warning.
 */
const formerVariables: Readonly<Record<string, string>> = { PORT: "port", WORKDIR: "work_dir", WHITELIST: "whitelist" };

/** The default work directory. Mesosphere's packages set it in a file, so guides written for those packages omit --work_dir. */
const packagedWorkDir = "/var/lib/mesos";

/**
 * Matches a direct master address (HOST:5050) in /etc/mesos/zk. A master that runs without ZooKeeper may find such an address
 * there, because all machines may have the same file. An address with port 2181 does not match, because it is a ZooKeeper address
 * that lacks `zk://`. If it were treated as a direct address, every master would run without ZooKeeper and act as the leader.
 */
const addressOfMaster = /^[^/,]+:(?!2181$)\d+$/;

/** A flag that was read from a file. */
interface FoundFlag {
  readonly name: string;
  /** Undefined for a boolean flag without a value. */
  readonly value?: string;
  readonly source: string;
}

/**
 * Reads the settings of a master or an agent in the same way as `mesos-init-wrapper` in Mesosphere's packages. The order is
 * /etc/default/mesos, /etc/default/mesos-master, /etc/mesos/zk, and then the files in /etc/mesos-master. If two sources set the
 * same flag, the later one wins, whereas Apache Mesos refused to start.
 * @param typed command-line arguments, which override all files
 */
export function mesosSettings(
  daemon: MesosDaemon,
  root: string,
  processEnv: NodeJS.ProcessEnv,
  typed: readonly string[] = [],
): Settings {
  const defaults = readDefaults([join(root, "default/mesos"), join(root, `default/mesos-${daemon}`)], processEnv);
  const env = { ...processEnv, ...defaults.env };
  const directory = filesOfDaemon(daemon, join(root, `mesos-${daemon}`));

  const clusterFlag = daemon === "master" ? "zk" : "master";
  const address = readSetting(join(root, "mesos/zk"));
  const cluster = daemon === "master" && address && addressOfMaster.test(address) ? undefined : address;
  const flags = new Map<string, FoundFlag>();
  const add = (flag: FoundFlag): unknown => flags.set(flag.name, flag);
  if (!hasVariable(env, "MESOS_work_dir")) add({ name: "work_dir", value: packagedWorkDir, source: "the package default" });
  if (cluster && !hasVariable(env, `MESOS_${clusterFlag}`))
    add({ name: clusterFlag, value: cluster, source: join(root, "mesos/zk") });
  flagsOf(daemon, env, defaults.sources).forEach(add);
  directory.flags.forEach(add);
  // Drop the `logger` setting. It controls syslog output in Mesosphere's wrapper, but this wrapper never logs to syslog.
  for (const name of ["logger", ...typed.map(nameOf)]) for (const spelling of [name, `no-${name}`]) flags.delete(spelling);

  const variables = [...defaults.sources].filter(([name]) => flagsOfVariables[daemon][name] === undefined);
  return {
    args: [...flags.values()].map(({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${value}`)),
    env: defaults.env,
    limits: env["ULIMIT"] ?? "",
    sources: new Map([...variables, ...[...flags.values()].map(({ name, source }) => [`--${name}`, source] as const)]),
    skipped: directory.skipped,
    warnings: [...defaults.warnings, ...withoutEffect(daemon, root, defaults)],
  };
}

/** Returns a warning for each variable that looks like it sets a flag but has no effect. */
function withoutEffect(daemon: MesosDaemon, root: string, { env, sources }: ReturnType<typeof readDefaults>): readonly string[] {
  return Object.entries(formerVariables)
    .filter(([name]) => env[name] && flagsOfVariables[daemon][name] === undefined)
    .map(([name, flag]) => {
      const remedy = join(root, `mesos-${daemon}`, flag);
      return `${name} in ${sources.get(name)} has no effect: write its value to ${remedy}`;
    });
}

/** Reads files of shell variables. Each file sees the variables of the earlier ones. */
function readDefaults(paths: readonly string[], processEnv: NodeJS.ProcessEnv) {
  const env: Record<string, string> = {};
  const sources = new Map<string, string>();
  const warnings: string[] = [];
  for (const path of paths) {
    const { variables, outputLines } = shellVariables(path, { ...processEnv, ...env });
    Object.assign(env, variables);
    for (const name of Object.keys(variables)) sources.set(name, path);
    warnings.push(...outputLines);
  }
  return { env, sources, warnings };
}

/** Converts variables such as LOGS to flags. Empty variables are ignored. */
function flagsOf(daemon: MesosDaemon, env: NodeJS.ProcessEnv, sources: ReadonlyMap<string, string>): readonly FoundFlag[] {
  return Object.entries(flagsOfVariables[daemon]).flatMap(([variable, name]) => {
    const value = env[variable]?.trim();
    const path = sources.get(variable);
    return value ? [{ name, value, source: path === undefined ? `the variable ${variable}` : `${variable} in ${path}` }] : [];
  });
}

/**
 * Reads a directory such as /etc/mesos-slave, which has one file per flag. The files in its `attributes` subdirectory are joined
 * into one flag value, as are those in `resources`.
 */
function filesOfDaemon(daemon: MesosDaemon, directory: string) {
  const joined = daemon === "master" ? [] : ["attributes", "resources"];
  const { files, skipped } = settingFiles(directory, joined);
  const flags: FoundFlag[] = files.map(({ name, path, text }) =>
    name.startsWith("?") ? { name: name.slice(1), source: path } : { name, value: text, source: path },
  );
  const unread = [...skipped];
  for (const name of joined) {
    const parts = settingFiles(join(directory, name));
    const pairs = parts.files.filter(({ text }) => text !== "").map((part) => `${part.name}:${part.text}`);
    if (pairs.length > 0) flags.push({ name, value: pairs.join(";"), source: `${join(directory, name)}/` });
    unread.push(...parts.skipped);
  }
  return { flags, skipped: unread };
}

/** `--no-quiet` and `--quiet=true` → `quiet`. */
function nameOf(argument: string): string {
  return /^--(?:no-)?([^=]*)/.exec(argument)?.[1] ?? "";
}
