import { rankCandidates } from "@mesolite/coordination";
import { Violation } from "../violation.ts";
import type { SimEnsemble } from "./sim-ensemble.ts";

type FakeNode = NonNullable<ReturnType<SimEnsemble["tree"]["get"]>>;

/** Returns the path of a group's leader node, regardless of what the node's owner believes. */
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
 * Caches the leader per group node object, which is replaced whenever a candidate joins or leaves. The leader is looked up before
 * every externally visible effect.
 */
const leaders = new WeakMap<FakeNode, { readonly path: string | undefined }>();

/**
 * Checks that a daemon that performs an externally visible effect is the leader at that instant, in true time.
 * @param node the candidate node that the daemon believes makes it the leader
 */
export function checkLeads(ensemble: Pick<SimEnsemble, "tree">, who: string, group: string, node: string | undefined): void {
  const leader = leadingNodeOf(ensemble, group);
  if (node === undefined || node !== leader)
    throw new Violation("leadership", `${who} acts as leader with ${node ?? "no node"}, but the leader is ${leader ?? "none"}`);
}
