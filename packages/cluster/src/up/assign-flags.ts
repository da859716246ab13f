import { didYouMean, type FlagSpec } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { Service } from "@mesolite/service/define-service";
import { mapServices, type ServiceName, services } from "../services.ts";
import { portOptionOf, type ServiceFlags } from "./up-options.ts";

/**
 * Flags whose meaning differs between daemons, each with the daemon that gets it by default. For --http_credentials, the agent
 * expects a file and Marathon expects `user:password`.
 */
const defaultOwners: Readonly<Record<string, ServiceName>> = { http_credentials: "marathon" };

const useDir = "use --dir, which contains all files of the cluster";
const loopback = "all daemons listen on 127.0.0.1 and are connected automatically; remove the flag";

/** The flags that `up` sets itself, other than the port flags. Each maps to advice on what the user should do instead. */
const reserved: Readonly<Record<string, string>> = {
  work_dir: useDir,
  runtime_dir: useDir,
  log_dir: useDir,
  data_dir: useDir,
  ip: loopback,
  ip_discovery_command: loopback,
  advertise_ip: loopback,
  advertise_port: loopback,
  http_address: loopback,
  hostname: loopback,
  hostname_lookup: loopback,
  master: loopback,
  marathon: loopback,
  zk: loopback,
  cluster_network: "use --network-range or --network-isolation",
  quiet: "the daemons log only to files; remove the flag",
  version: "see mesolite --version",
  help: `see ${services.map(({ programs }) => `${programs[0]} --help`).join(", ")}`,
};

/** The differences between the commands that accept daemon flags. */
export interface FlagRules {
  readonly command: string;
  /** The command's own options, which are suggested for a misspelled flag. */
  readonly options: readonly string[];
  /** For a flag that the command sets itself, returns advice on what to use instead. Returns undefined for any other flag. */
  readonly alternativeTo: (flag: string, owners: readonly Service<ServiceName>[]) => string | undefined;
}

const upRules: FlagRules = {
  command: "up",
  options: [
    "dir",
    "agents",
    "network-isolation",
    "network-range",
    ...services.map(({ name }) => portOptionOf(name).slice(2)),
    ...services.filter(({ up }) => up.optional).map(({ name }) => `no-${name}`),
  ],
  alternativeTo(flag, owners) {
    const portOptions = owners.filter(({ up }) => up.portFlag === flag).map(({ name }) => portOptionOf(name));
    return portOptions.length > 0 ? `use ${portOptions.join(" or ")}` : reserved[flag];
  },
};

const flagPattern = new RegExp(`^--(?:(${services.map(({ name }) => name).join("|")})\\.)?([^=]+)(=.*)?$`, "s");

/**
 * Passes each flag to every daemon that accepts it. A flag with a prefix, such as `--agent.name`, goes only to that daemon.
 * @param args `--name=value`, `--name value`, `--name`, `--no-name` or `--disable_name`
 * @throws StartError for a flag that no daemon accepts, or that the command sets itself
 */
export function assignFlags(args: readonly string[], rules = upRules): ServiceFlags {
  const { command } = rules;
  const usageError = (problem: string): StartError => new StartError(`${command}: ${problem} See mesolite ${command} --help`);
  const assigned = mapServices((): string[] => []);
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? "";
    const match = flagPattern.exec(arg);
    if (!match) throw usageError(`unexpected argument "${arg}".`);
    const [, prefix, name = "", typed] = match;
    const next = args[i + 1];
    const hasNext = typed === undefined && next !== undefined && !next.startsWith("--");
    if (hasNext) i++;
    const value = typed ?? (hasNext ? `=${next}` : "");
    const only = prefix ?? defaultOwners[name.toLowerCase()];
    const owners = ownersOf(name, only);
    const spec = owners[0] && specOf(owners[0], name);
    if (!spec) throw usageError(`unknown option --${prefix === undefined ? "" : `${prefix}.`}${name}.${suggestion(name, rules)}`);
    const instead = rules.alternativeTo(spec.name, owners);
    if (instead !== undefined) throw usageError(`--${name} is set by ${command}: ${instead}.`);
    for (const owner of owners) assigned[owner.name].push(`--${name}${value}`);
  }
  return assigned;
}

/** Returns the optional services that have a flag which no required service has received. `--logging_level` does not count. */
export function servicesWithOwnFlags(flags: ServiceFlags): readonly ServiceName[] {
  const shared = new Set(services.flatMap(({ name, up }) => (up.optional ? [] : flags[name])));
  return services.map(({ name }) => name).filter((name) => flags[name].some((arg) => !shared.has(arg)));
}

/**
 * Returns the services that get a flag. If a required service has a flag of that name, an optional service gets it only if both use
 * the same row, such as --logging_level. Otherwise Marathon's --https_port would also move the proxy's port.
 */
function ownersOf(name: string, only: string | undefined): readonly Service<ServiceName>[] {
  const all = services.filter((service) => (only === undefined || service.name === only) && specOf(service, name));
  const required = all.filter(({ up }) => !up.optional).map((service) => specOf(service, name));
  return all.filter((service) => required.length === 0 || required.includes(specOf(service, name)));
}

/** Mesos ignores the case of names and negates with `--no-name`. Marathon negates with `--disable_name`. */
function specOf({ flags, flagSyntax }: Service, typed: string): FlagSpec | undefined {
  const names =
    flagSyntax === "marathon"
      ? [typed, typed.replace(/^disable_/, "")]
      : [typed.toLowerCase(), typed.toLowerCase().replace(/^no-/, "")];
  return flags.find((spec) => names.some((name) => spec.name === name || spec.alias?.includes(name)));
}

function suggestion(typed: string, { options, alternativeTo }: FlagRules): string {
  const flags = services
    .flatMap(({ flags }) => flags.map(({ name }) => name))
    .filter((name) => alternativeTo(name, services) === undefined);
  return didYouMean(typed, [...new Set([...options, ...flags])]);
}
