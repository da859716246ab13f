/** Maximum number of concurrent requests. Each one uses a socket. */
const maxConcurrentQueries = 100;
/** Idle timeout for each agent's response. */
export const agentTimeoutMs = 3_000;
/**
 * The time limit for querying all agents. No new request starts after it has expired. Without the limit, a command would take too
 * long if a firewall blocks thousands of agents.
 */
const totalTimeoutMs = 10_000;

/**
 * Sends a request to each agent of a cluster.
 * @param query sends the request to one agent. It must resolve within `agentTimeoutMs`, with undefined if the agent does not
 * respond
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
