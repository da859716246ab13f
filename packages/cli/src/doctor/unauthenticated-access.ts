import { type ServiceName, serviceNamed } from "@mesolite/cluster/services";

/** Something that an unauthenticated client can do, and the setting that prevents it. */
export interface Risk {
  readonly risk: string;
  readonly remedy: string;
}

/** Results of checks that go beyond a daemon's flags. */
export interface Findings {
  readonly risks?: readonly Risk[];
  /** One message for each check that could not be made. */
  readonly unchecked?: readonly string[];
}

export interface Checked extends Findings {
  readonly kind: ServiceName;
  /** The display name, such as `master http://10.0.0.1:5050`. */
  readonly name: string;
  /**
   * The flags that the daemon reports. Undefined if they could not be read, in which case it is unknown whether the daemon
   * requires authentication.
   */
  readonly flags: Readonly<Record<string, string>> | undefined;
  /** Whether the daemon was reached without TLS at a non-loopback address, so that its traffic can be read on the network. */
  readonly isReadable?: boolean;
}

/** A server that has no flags to read. */
export interface OtherServer {
  readonly name: string;
  readonly risks: readonly Risk[];
}

export interface Diagnosis {
  readonly text: string;
  readonly hasRisks: boolean;
}

/**
 * Lists what each daemon allows without authentication, with the flag that prevents it. Agents, DNS servers and proxies
 * with the same findings are grouped.
 * @param moreNotes messages about checks that could not be made, which belong to no single daemon
 */
export function diagnose(
  daemons: readonly Checked[],
  moreNotes: readonly string[] = [],
  { servers = [], checked = [] }: { readonly servers?: readonly OtherServer[]; readonly checked?: readonly string[] } = {},
): Diagnosis {
  const lines: string[] = [];
  const namesByRisks = new Map<string, string[]>();
  const silent = daemons.filter(({ flags }) => flags === undefined).map(({ name }) => name);
  const notes = [...daemons.flatMap(({ unchecked = [] }) => unchecked), ...moreNotes];
  if (silent.length > 0) notes.unshift(`Authentication was not checked on ${headOf(silent)}: /flags could not be read.`);
  const unknown = notes.map((note) => `${note}\n`).join("");
  for (const { kind, name, flags, isReadable, risks = [] } of daemons) {
    if (flags === undefined) continue;
    const open = riskLines(kind, flags, isReadable === true, risks);
    const isGrouped = kind === "agent" || serviceNamed(kind).security.openPort !== undefined;
    const key = [isGrouped ? kind : name, ...open].join("\n");
    const others = namesByRisks.get(key);
    if (others) others.push(name);
    else namesByRisks.set(key, [name]);
  }
  for (const [key, names] of namesByRisks) {
    const open = key.split("\n").filter((line) => line.startsWith("  "));
    if (open.length > 0) lines.push(headOf(names), ...open, "");
  }
  const advice = lines.length > 0 ? howText : "";
  for (const { name, risks } of servers)
    if (risks.length > 0) lines.push(name, ...aligned(risks.map(({ risk, remedy }) => [remedy, risk])), "");
  const hasRisks = lines.length > 0;
  const responding = daemons.filter(({ kind, flags }) => flags !== undefined && !serviceNamed(kind).security.openPort);
  const text = hasRisks
    ? `An unauthenticated client that can reach these daemons can do the following:\n\n${lines.join("\n")}\n${advice}${unknown && "\n"}`
    : `Authentication is enabled on: ${[countOf(responding), ...checked].join(", ")}.\n`;
  return { text: text + unknown, hasRisks };
}

const howText = `Mesolite's daemons serve such a client only if its address is private or in --trusted_clients.
The --authenticate_… flags need a credentials file, and Marathon's --http_credentials takes NAME:PASSWORD. See docs/classic/security.md for an example.\n`;

function riskLines(
  kind: Checked["kind"],
  flags: Readonly<Record<string, string>>,
  isReadable: boolean,
  risks: readonly Risk[],
): string[] {
  const { authenticationFlags, tlsSetting } = serviceNamed(kind).security;
  const open: (readonly [string, string])[] = Object.entries(authenticationFlags)
    .filter(([flag]) => (flags[flag] ?? "false") === "false")
    .map(([flag, what]) => [`--${flag}`, what]);
  const trusted = flags["trusted_clients"];
  if (trusted && open.length > 0) open.push(["--trusted_clients", `do this from the public addresses ${trusted}`]);
  if (isReadable) open.push([tlsSetting, "read network traffic, including passwords"]);
  open.push(...risks.map(({ risk, remedy }) => [remedy, risk] as const));
  return aligned(open);
}

function aligned(open: readonly (readonly [remedy: string, risk: string])[]): string[] {
  const width = Math.max(0, ...open.map(([, what]) => what.length));
  return open.map(([flag, what]) => `  ${what.padEnd(width)}  ${flag}`);
}

/** How many daemons are listed by name. The rest are counted. */
const maxNamed = 3;

export function headOf(names: readonly string[]): string {
  const named = names.slice(0, maxNamed).join(", ");
  return names.length > maxNamed ? `${named} and ${names.length - maxNamed} more` : named;
}

function countOf(daemons: readonly Checked[]): string {
  const agents = daemons.filter(({ kind }) => kind === "agent").length;
  const others = daemons.filter(({ kind }) => kind !== "agent").map(({ kind }) => kind);
  return [...others, agents === 1 ? "1 agent" : `${agents} agents`].join(", ");
}
