/** The daemon flags that follow `--` in `init` and `join`. */
import { shellWord } from "@mesolite/base";
import { assignFlags, type FlagRules } from "@mesolite/cluster/assign-flags";
import { services } from "@mesolite/cluster/services";
import { type MachineConfig, parseBackupFlags } from "@mesolite/member-server";
import { parseDaemonFlags } from "@mesolite/service/define-service";
import { CommandError } from "../report.ts";

const useDir = "use --dir, which contains all files of the machine";
const useIp = "use the option --ip before --";
const connected = "the daemons are connected automatically; remove the flag";
const useAccounts = "manage accounts with `mesolite user`";

/** The cluster could not work if the operator set one of these flags. Each maps to the alternative. */
const reserved: Readonly<Record<string, string>> = {
  work_dir: useDir,
  data_dir: useDir,
  ip: useIp,
  advertise_ip: useIp,
  advertise_port: connected,
  https_address: useIp,
  master: connected,
  marathon: connected,
  zk: "use the option --zk of init before --",
  credential: useAccounts,
  credentials: useAccounts,
  http_credentials: useAccounts,
  http_credentials_file: useAccounts,
  version: "see mesolite --version",
  help: "see mesolite DAEMON --help",
};

/** Other machines do not depend on the addresses of the DNS server and the proxy. */
const alternativeTo: FlagRules["alternativeTo"] = (flag, owners) => {
  if (flag === "ip" && owners.every(({ up }) => up.optional)) return undefined;
  if (flag === "port" && owners.length > 1) return "use --master.port or --agent.port";
  return reserved[flag];
};

/** @throws CommandError or StartError for an unknown flag or an invalid value */
export function machineFlags(command: string, words: readonly string[]): MachineConfig["flags"] {
  const own: Record<"zookeeper" | "member", string[]> = { zookeeper: [], member: [] };
  const rest: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? "";
    const [, daemon, flag] = /^--(zookeeper|member)\.(.+)$/s.exec(word) ?? [];
    const hasNext = !word.includes("=") && words[i + 1]?.startsWith("--") === false;
    if (daemon === "zookeeper" || daemon === "member") own[daemon].push(`--${flag}${hasNext ? `=${words[++i]}` : ""}`);
    else rest.push(word);
  }
  const assigned = assignFlags(rest, { command, options: [], alternativeTo });
  for (const service of services) {
    // The placeholders stand for required flags that the member daemon sets.
    const env = { MESOS_WORK_DIR: "/", MESOS_MASTER: "localhost:5050", MARATHON_MASTER: "localhost:5050" };
    const outcome = parseDaemonFlags(service, { program: `mesolite ${service.name}`, argv: assigned[service.name], env });
    if (outcome.kind === "refused") throw new CommandError(`${service.name}: ${outcome.message.trimEnd()}`);
  }
  const member = parseBackupFlags(own.member.filter((word) => !word.startsWith("--port=")));
  if (!member.ok) throw new CommandError(`member: ${member.error.trimEnd()}`);
  return { ...assigned, ...own };
}

/** Lists the flags so that they can be pasted into a shell. Passwords are hidden, because the output may go to a log. */
export function droppedFlagsText(flags: readonly string[]): string {
  const words = flags
    .map((word) => word.replace(/^([^=]*(?:password|passphrase|secret|(?:secret|access|ssh)_key)=).*/is, "$1HIDDEN"))
    .map(shellWord);
  const heading = 'Warning: the flags after "--" replace all stored flags, so these are dropped:';
  return `${heading}\n  ${words.join(" ")}\nTo keep them, add them to the command.`;
}
