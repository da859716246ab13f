import { oneLine } from "@mesolite/base";
import type { Found, ImportWarning, Takeover } from "@mesolite/marathon-server/import";
import { joined } from "../explain/layout.ts";

/** Ordered by severity, most severe first. */
const headings: Readonly<Record<ImportWarning["kind"], string>> = {
  ends: "Tasks that would be killed",
  lacks: "Tasks that keep running, but would lose settings on restart",
  orphans: "Persistent volumes that lose their owner",
  lost: "Not imported",
  differs: "Differences in behavior",
};

/** Formats the state that an import found, with its warnings and blocking problems. */
export function importReport(zk: string, { takeover, blockers }: Found): string {
  const { warnings, from } = takeover;
  const sections = (Object.keys(headings) as ImportWarning["kind"][]).flatMap((kind) => {
    const own = warnings.filter((warning) => warning.kind === kind);
    return own.length === 0 ? [] : ["", headings[kind], ...own.map(({ about, text }) => `  ${about}: ${oneLine(text)}`)];
  });
  return joined([
    `${zk} contains the state of Marathon ${from.release} (storage ${from.text})`,
    ...countLines(takeover),
    ...sections,
    ...(blockers.length === 0 ? [] : ["", "Problems that block the import", ...blockers.map((text) => `  ${text}`)]),
  ]);
}

function countLines({ frameworkId, root, versions, instances, deployments, failures }: Takeover): string[] {
  const specs = [...root.apps.values()];
  const pods = specs.filter(({ pod }) => pod !== undefined).length;
  const running = instances.filter(({ task, condition }) => task !== undefined && condition === "Running").length;
  const rows: readonly (readonly [string, string | number])[] = [
    ["framework", frameworkId ?? "none"],
    ["apps", specs.length - pods],
    ["pods", pods],
    ["groups", root.groups.size - 1], // Excludes the root group, which always exists.
    ["versions", versions.length],
    ["instances", `${instances.length}, ${running} of them running`],
    ["deployments", `${deployments.length} in progress`],
    ["last failures", failures.length],
  ];
  return rows.map(([name, value]) => `  ${name.padEnd(14)}${value}`);
}
