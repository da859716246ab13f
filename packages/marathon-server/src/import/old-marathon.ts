import { readZkTree, type ZkSessions, zkStoreNames } from "@mesolite/coordination";
import type { OldNodes } from "@mesolite/marathon";
import { marathonPaths } from "../coordination-paths.ts";

/** Reads the state of Apache Marathon, skipping any Mesolite state next to it. */
export function readOldMarathon(sessions: ZkSessions): Promise<OldNodes> {
  return readZkTree(sessions, `${sessions.path}/${marathonPaths.state}`, zkStoreNames);
}

/** The election nodes. Apache Marathon 1.4 and later use `leader-curator`. Older versions and Mesolite use the other node. */
const elections = ["leader-curator", marathonPaths.group];

/**
 * Returns the addresses of all Marathon instances that take part in an election at this path. Their nodes are ephemeral, so only
 * running instances are listed.
 */
export async function marathonsAt(sessions: ZkSessions): Promise<readonly string[]> {
  const groups = await Promise.all(elections.map((group) => readZkTree(sessions, `${sessions.path}/${group}`)));
  const candidates = groups.flatMap((group) => [...group.values()]);
  return [...new Set(candidates.map((data) => new TextDecoder().decode(data) || "an unknown address"))];
}
