import { didYouMean, type FlagSpec } from "@mesolite/runtime";
import { agentFlags } from "@mesolite/agent-server/flags";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterFlags } from "@mesolite/master-server/flags";
import { StartError } from "@mesolite/service";
import type { PartFlags, PartName } from "./up-options.ts";

const tables: Readonly<Record<PartName, readonly FlagSpec[]>> = {
  master: masterFlags,
  agents: agentFlags,
  marathon: marathonFlags,
};

/** `--marathon.zk_session_timeout=…`: for one daemon where several have the flag. */
const prefixes: Readonly<Record<string, PartName>> = { master: "master", agent: "agents", marathon: "marathon" };

/** Flags that mean something else in other daemons, which are named where those are meant: an agent's is a file, Marathon's user:password. */
const meantFor: Readonly<Record<string, PartName>> = { http_credentials: "marathon" };

const below = "everything lies below --dir";
const loopback = "all parts listen on 127.0.0.1 and know each other; leave it out";

/** Flags that `up` sets itself, and what to do instead. */
const decided: Readonly<Record<string, string>> = {
  work_dir: below,
  runtime_dir: below,
  log_dir: below,
  data_dir: below,
  port: "give --master-port or --agent-port",
  http_port: "give --marathon-port",
  ip: loopback,
  ip_discovery_command: loopback,
  advertise_ip: loopback,
  advertise_port: loopback,
  http_address: loopback,
  hostname: loopback,
  hostname_lookup: loopback,
  master: loopback,
  zk: loopback,
  quiet: "only up itself writes on the screen; leave it out",
  version: "see mesolite --version",
  help: "see mesos-master --help, mesos-agent --help and marathon --help",
};

/**
 * Gives each flag to the daemons whose tables have it.
 * @param words `--name=value`, `--name value`, `--name`, `--no-name`, `--disable_name`, each also with a daemon before the name: `--agent.name`
 * @throws StartError for what no daemon has, or `up` sets itself
 */
export function assignFlags(words: readonly string[]): PartFlags {
  const assigned: Record<PartName, string[]> = { master: [], agents: [], marathon: [] };
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? "";
    const match = /^--(?:(master|agent|marathon)\.)?([^=]+)(=.*)?$/s.exec(word);
    if (!match) throw new StartError(`up: "${word}" belongs to no option. See mesolite up --help`);
    const [, prefix, name = "", typed] = match;
    const next = words[i + 1];
    const hasNext = typed === undefined && next !== undefined && !next.startsWith("--");
    if (hasNext) i++;
    const value = typed ?? (hasNext ? `=${next}` : "");
    const only = prefix === undefined ? meantFor[name.toLowerCase()] : prefixes[prefix];
    const parts = (only === undefined ? partNames : [only]).filter((part) => specOf(part, name));
    const [first] = parts;
    if (first === undefined)
      throw new StartError(`up: there is no option --${name}${inPart(prefix)}.${nearest(name)} See mesolite up --help`);
    const instead = decided[specOf(first, name)?.name ?? ""];
    if (instead !== undefined) throw new StartError(`up: --${name} is set by up: ${instead}. See mesolite up --help`);
    for (const part of parts) assigned[part].push(`--${name}${value}`);
  }
  return assigned;
}

const partNames: readonly PartName[] = ["master", "agents", "marathon"];

/** Mesos takes names in any case and `--no-name`, Marathon `--disable_name`. */
function specOf(part: PartName, typed: string): FlagSpec | undefined {
  const names =
    part === "marathon"
      ? [typed, typed.replace(/^disable_/, "")]
      : [typed.toLowerCase(), typed.toLowerCase().replace(/^no-/, "")];
  return tables[part].find((spec) => names.some((name) => spec.name === name || spec.alias?.includes(name)));
}

function inPart(prefix: string | undefined): string {
  return prefix === undefined ? "" : ` of the ${prefix}`;
}

const ownOptions = ["dir", "agents", "master-port", "agent-port", "marathon-port"];

function nearest(name: string): string {
  const names = partNames
    .flatMap((part) => tables[part].map((spec) => spec.name))
    .filter((known) => decided[known] === undefined);
  return didYouMean(name, [...new Set([...ownOptions, ...names])]);
}
