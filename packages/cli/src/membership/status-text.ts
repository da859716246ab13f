import type { ClusterNetworkStatus, ClusterStatus } from "@mesolite/api";
import { versionText } from "@mesolite/membership";
import { columns } from "../terminal/columns.ts";
import { cleanText } from "../terminal/print.ts";

export function statusText(status: ClusterStatus): string {
  const summary = [
    ["Cluster:", status.name],
    ["Quorum:", quorumText(status.quorum)],
    ["Leading master:", status.masterLeader ?? "none"],
    ["Leading Marathon:", status.marathonLeader ?? "none"],
    ...(status.network ? [["Network:", networkText(status.network)]] : []),
    ["CA expires:", dayOf(status.caExpiresAtMs)],
  ];
  const machines = status.machines.toSorted(
    (a, b) => b.role.localeCompare(a.role) || a.name.localeCompare(b.name, "en", { numeric: true }),
  );
  const hasPublic = machines.some(({ publicAddress }) => publicAddress);
  const rows = machines.map((machine) => {
    const { name, role, ip, report } = machine;
    const details = report
      ? [report.zookeeper ?? "-", versionText(report), dayOf(report.certificateExpiresAtMs)]
      : ["-", "-", "-"];
    if (status.network) details.push(machine.subnet ?? "-");
    if (hasPublic) details.push(machine.publicAddress ?? "-");
    if (status.upgrade?.machine === name) return [name, role, ip, "upgrading", ...details];
    return [name, role, ip, machine.health ?? "-", ...details];
  });
  const header = ["NAME", "ROLE", "ADDRESS", "STATE", "ZOOKEEPER", "VERSION", "CERTIFICATE EXPIRES"];
  if (status.network) header.push("SUBNET");
  if (hasPublic) header.push("PUBLIC ADDRESS");
  const tables = [summary, [header, ...rows]].map((table) => columns(table.map((row) => row.map(cleanText))));
  const warnings = status.warnings.map(({ text }) => `Warning: ${cleanText(text)}\n`).join("");
  return [...tables, ...(warnings === "" ? [] : [warnings])].join("\n");
}

export function networkText({ range, maxMachines, isolation, isReady, waitsFor }: ClusterNetworkStatus): string {
  const size = range === undefined ? "" : `${range} for up to ${maxMachines} machines, `;
  const state = isReady ? "ready" : `waiting for ${waitsFor.join(", and for ") || "a master to enable it"}`;
  return `${state} (${size}isolation ${isolation ? "on" : "off"})`;
}

function quorumText({ isManaged, hasQuorum, voters, available }: ClusterStatus["quorum"]): string {
  const servers = isManaged ? `${available} of ${voters} ZooKeeper servers in the quorum` : "existing ZooKeeper ensemble";
  return `${hasQuorum ? "yes" : "NO"} (${servers})`;
}

function dayOf(ms: number): string {
  return new Date(ms).toJSON()?.slice(0, 10) ?? "unknown"; // toJSON returns null for a time that is out of range.
}
