import { fetchText } from "@mesolite/net";

/** The fields of an agent in the master's GET /slaves that are read here. */
export interface MasterAgent {
  readonly pid: string;
  readonly deactivated?: boolean;
  readonly drain_info?: unknown;
}

/**
 * Looks up an agent on the master. This also works with Apache Mesos.
 * @returns undefined if there is no master, or if the agent is not registered
 * @throws Error if the request fails
 */
export async function getAgent(
  masterUrl: string | undefined,
  agentId: string,
  authorization: string | undefined,
): Promise<MasterAgent | undefined> {
  if (masterUrl === undefined) return undefined;
  const url = `${masterUrl}/slaves?slave_id=${encodeURIComponent(agentId)}`;
  const { status, text } = await fetchText(url, { deadlineMs: 5_000, authorization });
  if (status !== 200) throw new Error(`the master responded with ${status} ${text.slice(0, 200)}`.trim());
  return (JSON.parse(text) as { readonly slaves: readonly MasterAgent[] }).slaves[0];
}
