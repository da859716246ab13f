/**
 * Spreads the ranks of a job over agents. Each rank goes to the agent with the most free capacity, so that the job uses the
 * memory and network of many machines.
 * @param {ReadonlyMap<string, number>} capacity how many ranks fit on each agent
 * @param {number} ranks
 * @returns {Map<string, number> | undefined} the number of ranks per agent, or undefined if the whole job does not fit
 */
export function placeRanks(capacity, ranks) {
  const left = new Map(capacity);
  const placed = new Map();
  for (let rank = 0; rank < ranks; rank++) {
    const [agent, free] = [...left].reduce((best, one) => (one[1] > best[1] ? one : best), ["", 0]);
    if (free < 1) return undefined;
    left.set(agent, free - 1);
    placed.set(agent, (placed.get(agent) ?? 0) + 1);
  }
  return placed;
}
