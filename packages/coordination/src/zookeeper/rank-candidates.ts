/** A child node of an election group that represents a candidate. */
export interface Candidate {
  readonly name: string;
  readonly sequence: number;
}

/**
 * Returns the candidates among a group's children, leader first. A child is a candidate if the text after its last "_" (or its
 * whole name) is an int32. This is Mesos's rule: `json.info_…`, the older `info_…` and plain numbers compete with each other, and
 * other nodes (`log_replicas`, our registry) are ignored.
 */
export function rankCandidates(children: readonly string[]): Candidate[] {
  const candidates: Candidate[] = [];
  for (const name of children) {
    const digits = name.slice(name.lastIndexOf("_") + 1);
    const sequence = Number(digits);
    if (/^-?\d+$/.test(digits) && sequence === (sequence | 0)) candidates.push({ name, sequence });
  }
  return candidates.sort((a, b) => a.sequence - b.sequence);
}
