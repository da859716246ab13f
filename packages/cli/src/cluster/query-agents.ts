/** So many are asked at a time: each takes a socket. */
const agentsAtOnce = 100;
/** For each of their answers nothing may come for so long. */
export const agentSilenceMs = 3_000;
/** Then no more are asked: from here, a firewall may hide a thousand of them. */
const patienceMs = 10_000;

/**
 * Asks the agents of a cluster, each for itself.
 * @param question resolves with undefined when there is no answer, after `agentSilenceMs` at the latest
 * @returns an answer for each, in their order; undefined where there is none, also of those that were not asked any more
 */
export async function askAgents<Agent, T>(
  agents: readonly Agent[],
  question: (agent: Agent) => Promise<T | undefined>,
  nowMs: () => number = () => performance.now(),
): Promise<readonly (T | undefined)[]> {
  const answers: (T | undefined)[] = [];
  const endMs = nowMs() + patienceMs;
  while (answers.length < agents.length && nowMs() < endMs)
    answers.push(...(await Promise.all(agents.slice(answers.length, answers.length + agentsAtOnce).map(question))));
  return agents.map((_, i) => answers[i]);
}
