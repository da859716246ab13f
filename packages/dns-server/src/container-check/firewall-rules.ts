/** Finds the firewalls of this machine, and writes the commands that let containers through them. */
import { runTool } from "@mesolite/host-network";

/** The output of `iptables -S` and `nft list chains`. */
export interface Ruleset {
  readonly iptables: string;
  readonly nftChains: string;
}

export interface BlockedTraffic {
  readonly bridge: string;
  readonly subnet: string;
  /** The ports and ranges of this machine that containers cannot reach, such as `53` and `31000-32000`. */
  readonly inputPorts: readonly string[];
  readonly isForwardingBlocked: boolean;
}

export async function readRuleset(): Promise<Ruleset> {
  const iptables = await runTool("iptables", ["-w", "2", "-S"]);
  const chains = await runTool("nft", ["list", "chains"]);
  return { iptables: iptables.ok ? iptables.value : "", nftChains: chains.ok ? chains.value : "" };
}

/** A packet must pass every table, so a machine can need rules in several firewalls. */
export function firewallCommands(ruleset: Ruleset, blocked: BlockedTraffic): string[] {
  const hooks = [...(blocked.inputPorts.length > 0 ? ["input"] : []), ...(blocked.isForwardingBlocked ? ["forward"] : [])];
  const commands = hooks.flatMap((hook) => {
    const chains = nativeChains(ruleset.nftChains, hook);
    const dropping = chains.filter(({ policy }) => policy === "drop");
    const managed = managerCommands(ruleset, hook, blocked);
    // Docker sets the policy of FORWARD, and adds the rules that its bridges need.
    const iptablesDrops = hook === "input" && /^-(P INPUT|A INPUT -j) (DROP|REJECT)/m.test(ruleset.iptables);
    const others = managed ?? (iptablesDrops || chains.length === 0 ? iptablesCommands(hook, blocked) : []);
    // A chain with the policy `accept` can end in a rule that drops.
    const suspects = dropping.length > 0 || others.length > 0 ? dropping : chains;
    return [...others, ...suspects.flatMap(({ name }) => nftCommands(name, hook, blocked))];
  });
  return [...new Set(commands)];
}

const protocols = ["udp", "tcp"];

function managerCommands({ iptables, nftChains }: Ruleset, hook: string, blocked: BlockedTraffic): string[] | undefined {
  const { bridge, subnet } = blocked;
  if (/^table inet firewalld /m.test(nftChains) || /^-N INPUT_ZONES$/m.test(iptables))
    return [`firewall-cmd --permanent --zone=trusted --add-source=${subnet}`, "firewall-cmd --reload"];
  // A disabled ufw leaves its chains behind, but empty.
  if (!/^-A ufw-before-input /m.test(iptables)) return undefined;
  if (hook === "forward") return [`ufw route allow in on ${bridge}`];
  return protocols.map((protocol) => `ufw allow in on ${bridge} to any port ${portList(blocked)} proto ${protocol}`);
}

function iptablesCommands(hook: string, blocked: BlockedTraffic): string[] {
  const { bridge } = blocked;
  const rules =
    hook === "input"
      ? protocols.map((protocol) => `INPUT -i ${bridge} -p ${protocol} -m multiport --dports ${portList(blocked)}`)
      : [`FORWARD -i ${bridge}`, `FORWARD -o ${bridge} -m conntrack --ctstate DNAT,ESTABLISHED,RELATED`];
  return rules.map((rule) => `iptables -I ${rule} -j ACCEPT`);
}

function nftCommands(chain: string, hook: string, { bridge, inputPorts }: BlockedTraffic): string[] {
  const rules =
    hook === "input"
      ? [`iifname ${bridge} meta l4proto { tcp, udp } th dport { ${inputPorts.join(", ")} }`]
      : [`iifname ${bridge}`, `oifname ${bridge} ct status dnat`, `oifname ${bridge} ct state established,related`];
  return rules.map((rule) => `nft 'insert rule ${chain} ${rule} accept'`);
}

function portList({ inputPorts }: BlockedTraffic): string {
  return inputPorts.join(",").replaceAll("-", ":");
}

/** Returns the filter chains for IPv4 on a hook, except those of iptables, firewalld, Docker and Mesolite. */
function nativeChains(listing: string, hook: string): { readonly name: string; readonly policy: string }[] {
  const chainPattern = new RegExp(String.raw`chain ([\w.-]+) \{[^}]*?type filter hook ${hook} [^;]*; policy (\w+);`, "g");
  return [...listing.matchAll(/^table ((?:ip|inet) (?!mesolite|firewalld|docker)[\w.-]+) \{(.*?)^\}/gms)].flatMap(
    ([, table = "", body = ""]) =>
      [...body.matchAll(chainPattern)]
        .map(([, chain = "", policy = ""]) => ({ name: `${table} ${chain}`, policy }))
        .filter(({ name }) => !/^ip (filter|mangle|security) [A-Z]+$/.test(name)),
  );
}
