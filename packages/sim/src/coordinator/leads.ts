import { rankCandidates } from "@mesolite/coordination";
import { Violation } from "../violation.ts";
import type { SimEnsemble } from "./sim-ensemble.ts";

type FakeNode = NonNullable<ReturnType<SimEnsemble["tree"]["get"]>>;

/** Returns the path of a group's leader node according to the ensemble. The node's owner may not know that it is the leader. */
export function leadingNodeOf({ tree }: Pick<SimEnsemble, "tree">, group: string): string | undefined {
  const node = tree.get(group);
  const known = node && leaders.get(node);
  if (known) return known.path;
  const [leader] = rankCandidates(tree.childrenOf(group));
  const path = leader && `${group}/${leader.name}`;
  if (node) leaders.set(node, { path });
  return path;
}

/**
 * Caches each group's leader, because it is looked up before every externally visible effect. The key is the group's node object,
 * which is replaced whenever a candidate joins or leaves.
 */
const leaders = new WeakMap<FakeNode, { readonly path: string | undefined }>();

/**
 * Checks that a daemon is really the leader at the instant when it performs an externally visible effect.
 * @param node the candidate node with which the daemon believes it won the election
 */
export function checkLeads(ensemble: Pick<SimEnsemble, "tree">, who: string, group: string, node: string | undefined): void {
  const leader = leadingNodeOf(ensemble, group);
  if (node === undefined || node !== leader)
    throw new Violation("leadership", `${who} acts as leader with ${node ?? "no node"}, but the leader is ${leader ?? "none"}`);
}
