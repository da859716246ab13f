/** Maximum number of concurrent requests. Each one uses a socket. */
const maxConcurrentQueries = 100;
/** Idle timeout for each agent's response. */
export const agentTimeoutMs = 3_000;
/**
 * The total time after which no further requests are started. Without it, a command would take too long if a firewall blocks
 * thousands of agents.
 */
const totalTimeoutMs = 10_000;

/**
 * Sends a request to each agent of a cluster.
 * @param query resolves with undefined if there is no response, after `agentTimeoutMs` at the latest
 * @returns one result for each agent, in order; undefined if the agent did not respond or was skipped after the timeout
 */
export async function queryAgents<Agent, T>(
  agents: readonly Agent[],
  query: (agent: Agent) => Promise<T | undefined>,
  nowMs: () => number = () => performance.now(),
): Promise<readonly (T | undefined)[]> {
  const results: (T | undefined)[] = [];
  const endMs = nowMs() + totalTimeoutMs;
  while (results.length < agents.length && nowMs() < endMs)
    results.push(...(await Promise.all(agents.slice(results.length, results.length + maxConcurrentQueries).map(query))));
  return agents.map((_, i) => results[i]);
}
