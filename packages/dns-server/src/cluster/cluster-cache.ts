/** The last state of the master, as JSON lines: a header, one line for each item, and the SHA-256 hash of those lines. */
import { createHash } from "node:crypto";
import type { ClusterAgent, ClusterFramework, ClusterState, ClusterTable, Masters } from "./cluster-table.ts";
import { type ClusterTask, withSharedParts } from "./cluster-task.ts";

export interface CachedCluster extends ClusterState {
  readonly hosts: (readonly [name: string, addresses: readonly string[]])[];
  masters: Masters;
}

interface Line {
  readonly format?: number;
  readonly masters?: Masters;
  readonly host?: CachedCluster["hosts"][number];
  readonly agent?: ClusterAgent;
  readonly framework?: ClusterFramework;
  readonly task?: ClusterTask;
  readonly sha256?: string;
}

const format = 1;

export function* clusterLines(cluster: ClusterTable): Generator<string> {
  const hash = createHash("sha256");
  for (const line of linesOf(cluster)) {
    const text = JSON.stringify(line);
    hash.update(text);
    yield text;
  }
  yield JSON.stringify({ sha256: hash.digest("hex") });
}

/** The table may change while its lines are being written. Such a change schedules another write. */
function* linesOf(cluster: ClusterTable): Generator<Line> {
  yield { format, masters: cluster.masters };
  for (const host of cluster.hosts) yield { host };
  for (const agent of cluster.agents.values()) yield { agent };
  for (const framework of cluster.frameworks.values()) yield { framework };
  for (const task of cluster.tasks()) yield { task };
}

/** The hash shows that the lines are as this program wrote them, so they are not validated. @throws if the file is damaged */
export async function parseClusterLines(lines: AsyncIterable<string>): Promise<CachedCluster> {
  const cached: CachedCluster = {
    agents: [],
    recoveredAgentIds: [],
    frameworks: [],
    tasks: [],
    hosts: [],
    masters: { hosts: [] },
  };
  const hash = createHash("sha256");
  for await (const text of lines) {
    const line = (JSON.parse(text) ?? {}) as Line;
    if (line.sha256 !== undefined && line.sha256 === hash.digest("hex")) return cached;
    if (line.sha256 !== undefined) break;
    if (line.format !== undefined && line.format !== format) throw new Error("the format is unknown");
    hash.update(text);
    if (line.masters) cached.masters = line.masters;
    if (line.host) cached.hosts.push(line.host);
    if (line.agent) cached.agents.push(line.agent);
    if (line.framework) cached.frameworks.push(line.framework);
    if (line.task) cached.tasks.push(withSharedParts(line.task));
  }
  throw new Error("the file is incomplete or damaged");
}
