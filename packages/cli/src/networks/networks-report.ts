import type { NetworkList } from "@mesolite/api";
import { columns } from "../terminal/columns.ts";
import { cleanText } from "../terminal/print.ts";

/** `--json` lists all addresses. */
const maxAddresses = 3;

export function selectNetworks(list: NetworkList, name: string): NetworkList {
  const prefix = `/${name}/`.replace(/\/+/g, "/");
  const matches = ({ id }: { readonly id: string }): boolean => id === name || `${id}/`.startsWith(prefix);
  return { ...list, networks: list.networks.filter((network) => matches(network) || network.members.some(matches)) };
}

export function networksReport({ range, isolation, networks }: NetworkList): string {
  const rows = networks.flatMap(({ id, internal, members, otherGroups = [] }) => {
    const network = internal ? `${id} (internal)` : id;
    const visible = members.map(({ id: member, kind, aliases, addresses }) => {
      const more = addresses.length > maxAddresses ? ` and ${addresses.length - maxAddresses} more` : "";
      return [
        network,
        kind === "app" ? member : `${member} (${kind})`,
        aliases.join(" ") || "-",
        addresses.slice(0, maxAddresses).join(" ") + more || "-",
      ].map(cleanText);
    });
    return [...visible, ...otherGroups.map((group) => [network, `${group} (hidden members)`, "-", "-"].map(cleanText))];
  });
  const table =
    rows.length > 0 ? columns([["NETWORK", "MEMBER", "NAMES", "ADDRESSES"], ...rows]) : "No app, pod or job is on a network.\n";
  const rule = isolation
    ? "Isolation is on: containers reach each other only on a common network."
    : "Isolation is off: every task reaches every container, except on internal networks.";
  return `${table}\nAddresses come from ${range}. ${rule}\n`;
}
