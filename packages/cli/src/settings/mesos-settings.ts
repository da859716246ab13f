import { join } from "node:path";
import { readSetting, settingFiles } from "./setting-files.ts";
import { hasVariable, type Settings } from "./settings.ts";
import { shellVariables } from "./shell-variables.ts";

export type MesosDaemon = "master" | "slave" | "agent";

/** Variables of /etc/default/mesos* that stand for flags. */
const flagsOfVariables: Readonly<Record<MesosDaemon, Readonly<Record<string, string>>>> = {
  master: { ZK: "zk", IP: "ip", PORT: "port", CLUSTER: "cluster", LOGS: "log_dir" },
  slave: { MASTER: "master", IP: "ip", LOGS: "log_dir", ISOLATION: "isolation" },
  agent: { MASTER: "master", IP: "ip", LOGS: "log_dir", ISOLATION: "isolation" },
};

/** Flags that variables of other packages stood for; Mesosphere's did not read these either, but said nothing. */
const formerVariables: Readonly<Record<string, string>> = { PORT: "port", WORKDIR: "work_dir", WHITELIST: "whitelist" };

/** A file of the packages said so, and people who follow their guides rely on it: these guides leave it out. */
const packagedWorkDir = "/var/lib/mesos";

/**
 * HOST:5050 in /etc/mesos/zk: all machines may have the same file, also where a master without ZooKeeper is one of them. ZooKeeper's own
 * port is none of a master: somebody forgot `zk://`, and each master would lead by itself.
 */
const addressOfMaster = /^[^/,]+:(?!2181$)\d+$/;

/** A flag as a file has it. */
interface FoundFlag {
  readonly name: string;
  /** Undefined: a switch without a value. */
  readonly value?: string;
  readonly source: string;
}

/**
 * The settings of a master or an agent, as `mesos-init-wrapper` of Mesosphere's packages read them: /etc/default/mesos, then
 * /etc/default/mesos-master, /etc/mesos/zk, and the files of /etc/mesos-master. Where two name the same flag the later one counts;
 * the original's daemon refused to start.
 * @param typed arguments that count more than any file
 */
export function mesosSettings(
  daemon: MesosDaemon,
  root: string,
  processEnv: NodeJS.ProcessEnv,
  typed: readonly string[] = [],
): Settings {
  const defaults = readDefaults([join(root, "default/mesos"), join(root, `default/mesos-${daemon}`)], processEnv);
  const env = { ...processEnv, ...defaults.env };
  const folder = filesOfDaemon(daemon, join(root, `mesos-${daemon}`));

  const clusterFlag = daemon === "master" ? "zk" : "master";
  const address = readSetting(join(root, "mesos/zk"));
  const cluster = daemon === "master" && address && addressOfMaster.test(address) ? undefined : address;
  const flags = new Map<string, FoundFlag>();
  const add = (flag: FoundFlag): unknown => flags.set(flag.name, flag);
  if (!hasVariable(env, "MESOS_work_dir")) add({ name: "work_dir", value: packagedWorkDir, source: "the package default" });
  if (cluster && !hasVariable(env, `MESOS_${clusterFlag}`))
    add({ name: clusterFlag, value: cluster, source: join(root, "mesos/zk") });
  flagsOf(daemon, env, defaults.sources).forEach(add);
  folder.flags.forEach(add);
  // The original sends its lines to syslog unless it is told not to; here they go to whoever started the daemon.
  for (const name of ["logger", ...typed.map(nameOf)]) for (const spelling of [name, `no-${name}`]) flags.delete(spelling);

  const variables = [...defaults.sources].filter(([name]) => flagsOfVariables[daemon][name] === undefined);
  return {
    args: [...flags.values()].map(({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${value}`)),
    env: defaults.env,
    limits: env["ULIMIT"] ?? "",
    sources: new Map([...variables, ...[...flags.values()].map(({ name, source }) => [`--${name}`, source] as const)]),
    passedOver: folder.passedOver,
    warnings: [...defaults.warnings, ...withoutEffect(daemon, root, defaults)],
  };
}

/** A sentence for each variable of a file that looks like a flag's and is none. */
function withoutEffect(daemon: MesosDaemon, root: string, { env, sources }: ReturnType<typeof readDefaults>): readonly string[] {
  return Object.entries(formerVariables)
    .filter(([name]) => env[name] && flagsOfVariables[daemon][name] === undefined)
    .map(([name, flag]) => {
      const remedy = join(root, `mesos-${daemon}`, flag);
      return `${name} in ${sources.get(name)} has no effect: write its value to ${remedy}`;
    });
}

/** Files of variables, each of which sees those of the files before it. */
function readDefaults(paths: readonly string[], processEnv: NodeJS.ProcessEnv) {
  const env: Record<string, string> = {};
  const sources = new Map<string, string>();
  const warnings: string[] = [];
  for (const path of paths) {
    const { variables, complaints } = shellVariables(path, { ...processEnv, ...env });
    Object.assign(env, variables);
    for (const name of Object.keys(variables)) sources.set(name, path);
    warnings.push(...complaints);
  }
  return { env, sources, warnings };
}

/** The flags that variables such as LOGS stand for. An empty variable is none. */
function flagsOf(daemon: MesosDaemon, env: NodeJS.ProcessEnv, sources: ReadonlyMap<string, string>): readonly FoundFlag[] {
  return Object.entries(flagsOfVariables[daemon]).flatMap(([variable, name]) => {
    const value = env[variable]?.trim();
    const path = sources.get(variable);
    return value ? [{ name, value, source: path === undefined ? `the variable ${variable}` : `${variable} in ${path}` }] : [];
  });
}

/** /etc/mesos-slave: a flag a file, and folders of attributes and resources, whose files are joined to one value. */
function filesOfDaemon(daemon: MesosDaemon, folder: string) {
  const joined = daemon === "master" ? [] : ["attributes", "resources"];
  const { files, passedOver } = settingFiles(folder, joined);
  const flags: FoundFlag[] = files.map(({ name, path, text }) =>
    name.startsWith("?") ? { name: name.slice(1), source: path } : { name, value: text, source: path },
  );
  const unread = [...passedOver];
  for (const name of joined) {
    const parts = settingFiles(join(folder, name));
    const pairs = parts.files.filter(({ text }) => text !== "").map((part) => `${part.name}:${part.text}`);
    if (pairs.length > 0) flags.push({ name, value: pairs.join(";"), source: `${join(folder, name)}/` });
    unread.push(...parts.passedOver);
  }
  return { flags, passedOver: unread };
}

/** `--no-quiet` and `--quiet=true` → `quiet`. */
function nameOf(argument: string): string {
  return /^--(?:no-)?([^=]*)/.exec(argument)?.[1] ?? "";
}
