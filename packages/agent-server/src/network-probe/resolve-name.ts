/** Resolves a name as the C library of a task would. */
import { randomInt } from "node:crypto";
import { isIPv4 } from "node:net";
import { parseResolvConf, type Resolution } from "@mesolite/base";
import packet from "dns-packet";

interface TaskResolver {
  readonly hosts: string;
  readonly resolvConf: string;
  /** Resolves to undefined if the server does not respond. */
  readonly send: (server: string, query: Buffer, timeoutMs: number) => Promise<Buffer | undefined>;
}

/** The limits of glibc. */
const [maxServers, maxDomains] = [3, 6];
const maxAddresses = 100;
/** The time that all servers together may stay silent. */
const timeoutMs = 2_400;
const [noError, noSuchDomain] = [0, 3];

export async function resolveName(name: string, { hosts, resolvConf, send }: TaskResolver): Promise<Resolution> {
  const listed = hosts.split("\n").flatMap((line) => {
    const [address = "", ...names] = line.replace(/#.*/, "").trim().toLowerCase().split(/\s+/);
    return isIPv4(address) && names.includes(name) ? [address] : [];
  });
  if (listed.length > 0) return { kind: "found", addresses: listed.slice(0, maxAddresses) };
  const { nameservers, search, options } = parseResolvConf(resolvConf);
  const servers = nameservers.length === 0 ? ["127.0.0.1"] : nameservers.filter((one) => isIPv4(one)).slice(0, maxServers);
  if (servers.length === 0) throw new Error("the task has only IPv6 name servers");
  const responsive = new Set(servers);
  let empty: Resolution | undefined;
  let isDenied = false;
  let hasFailed = false;
  for (const candidate of candidatesOf(name, search, options)) {
    let answer: Resolution | undefined;
    for (const server of responsive) {
      const questions = [{ type: "A", name: candidate } as const];
      const query = packet.encode({ type: "query", id: randomInt(2 ** 16), flags: packet.RECURSION_DESIRED, questions });
      const response = await send(server, query, timeoutMs / servers.length);
      if (!response) responsive.delete(server);
      answer = response && answerOf(candidate, response);
      if (answer) break;
    }
    if (answer?.kind === "found" && answer.addresses.length > 0) return answer;
    if (answer?.kind === "found") empty ??= answer;
    isDenied ||= answer?.kind === "notFound";
    hasFailed ||= !answer;
  }
  // A single label means a service. Without a connection to the internet, its last query fails, which is beside the point.
  const isAbsent = !hasFailed || (isDenied && !name.includes("."));
  return empty ?? (isAbsent ? { kind: "notFound" } : { kind: "serverFailed", server: servers.join(", ") });
}

function candidatesOf(name: string, search: readonly string[], options: readonly string[]): readonly string[] {
  if (name.endsWith(".")) return [name.slice(0, -1)];
  const ndots = Number(options.findLast((option) => /^ndots:\d+$/.test(option))?.slice("ndots:".length) ?? 1);
  const searched = search
    .slice(0, maxDomains)
    .map((domain) => `${name}.${domain.toLowerCase()}`.replace(/\.+$/, ""))
    .filter((candidate) => candidate.length <= 253);
  return name.split(".").length > ndots ? [name, ...searched] : [...searched, name];
}

/** Returns undefined for a failure of the server. */
function answerOf(name: string, response: Buffer): Resolution | undefined {
  try {
    // A query without EDNS allows no more, and the task chooses the server.
    const { flags = 0, answers = [] } = packet.decode(response.subarray(0, 512));
    const addresses = answers.flatMap((answer) => (answer.type === "A" && isIPv4(answer.data) ? [answer.data] : []));
    if ((flags & 15) === noError) return { kind: "found", name, addresses };
    return (flags & 15) === noSuchDomain ? { kind: "notFound" } : undefined;
  } catch {
    return undefined;
  }
}
