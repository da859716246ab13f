import { readZkTree, type ZkSessions, zkStoreNames } from "@mesolite/coordination";
import type { OldNodes } from "@mesolite/marathon";
import { marathonPaths } from "../coordination-paths.ts";

/** What the original has stored. A state of ours beside it is passed over. */
export function readOldMarathon(sessions: ZkSessions): Promise<OldNodes> {
  return readZkTree(sessions, `${sessions.path}/${marathonPaths.state}`, zkStoreNames);
}

/**
 * In the first one candidates of the original announce themselves since 1.4; in the other one its
 * older ones, and ours.
 */
const elections = ["leader-curator", marathonPaths.group];

/**
 * Addresses of the Marathons that take part in an election there, whoever leads. Their nodes go
 * with their sessions.
 */
export async function marathonsAt(sessions: ZkSessions): Promise<readonly string[]> {
  const groups = await Promise.all(elections.map((group) => readZkTree(sessions, `${sessions.path}/${group}`)));
  const candidates = groups.flatMap((group) => [...group.values()]);
  return [...new Set(candidates.map((data) => new TextDecoder().decode(data) || "an unknown address"))];
}
