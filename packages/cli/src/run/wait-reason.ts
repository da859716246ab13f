import type { Explanation } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";

const uninformative = new Set(["nothingToLaunch", "asksSoon", "preempted"]);

/** Condenses the explanation of a waiting run. `key` changes only when the kind of reason does, or a download progresses. */
export function waitReason({ causes, sharing }: Explanation): { readonly key: string; readonly text: string } {
  const { facts = [], remedies = [] } = sharing ?? {};
  const isAtLimit = remedies.some(({ kind }) => kind === "raiseLimit");
  const kinds = isAtLimit ? ["quota"] : ["shortage", "idleGuarantee", "savingUp", "preempting"];
  const cluster = facts.filter(({ kind }) => kinds.includes(kind));
  const own = causes.filter(({ kind }) => (cluster.length > 0 ? kind === "queuedBehind" : !uninformative.has(kind)));
  const parts = [...cluster, ...own].slice(0, 3);
  return {
    key: parts.map((part) => ("progress" in part ? part.text : part.kind)).join(),
    text: parts.map(({ text }) => withMachineNames(text)).join("; "),
  };
}
