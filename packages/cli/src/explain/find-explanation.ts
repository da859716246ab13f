import type { Explanation, OfferExplanation } from "@mesolite/api";
import { machineName } from "@mesolite/client";
import { displayUrl as shown } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { standaloneContainers } from "../cluster/standalone-containers.ts";
import { attempt, marathonAt, masterAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import type { GroupExplanation } from "./explain-group.ts";

export type Found =
  | { readonly kind: "group"; readonly explanation: GroupExplanation }
  | { readonly kind: "app"; readonly explanation: Explanation }
  | { readonly kind: "frameworks"; readonly explanation: OfferExplanation };

/**
 * Looks up the name as an app, job or group ID, then as a framework ID or name, then as a role, then as a preempted task.
 * @throws CommandError
 */
export async function findExplanation(name: string, { marathon, master }: Addresses): Promise<Found> {
  const app = await attempt(marathonAt(marathon).apps.explain(name));
  if (app.kind === "found") return { kind: "app", explanation: app.value };
  const job = await attempt(marathonAt(marathon).jobs.explain(name));
  if (job.kind === "found") return { kind: "app", explanation: job.value };
  if (name.startsWith("/")) {
    const group =
      app.kind === "notFound" || app.isForbidden
        ? await (await import("./explain-group.ts")).explainGroup(name, marathon)
        : undefined;
    if (group) return { kind: "group", explanation: group };
    if (app.kind === "failed") throw new CommandError(app.message);
    throw new CommandError(`Marathon at ${shown(marathon)} has no app ${name}. Run "mesolite apps" to list the apps`);
  }
  // The remaining lookups need only the master. An error from Marathon, or an ACL denial, is reported only if no lookup finds the
  // name.
  const hidden: string[] = [];
  const explain = async (query: { frameworkId?: string; role?: string }): Promise<OfferExplanation | undefined> => {
    const outcome = await attempt(masterAt(master).explain(query));
    if (outcome.kind === "found") return outcome.value;
    if (outcome.kind === "failed" && !outcome.isForbidden) throw new CommandError(outcome.message);
    if (outcome.kind === "failed") hidden.push(outcome.message);
    return undefined;
  };
  const found =
    (await explain({ frameworkId: name })) ?? (await byName(name, master, explain)) ?? (await explain({ role: name }));
  if (found !== undefined) return { kind: "frameworks", explanation: found };
  // A failure only means that no such task is known.
  const task = await attempt(masterAt(master).explain({ taskId: name }));
  if (task.kind === "found") return { kind: "frameworks", explanation: task.value };
  const [refusal] = hidden;
  if (refusal !== undefined) throw new CommandError(refusal);
  const [standalone] = (await standaloneContainers({ master })).tasks.filter(({ id }) => id === name);
  if (standalone)
    throw new CommandError(
      `${name} is a standalone container on ${machineName(standalone.host)}: it does not need offers and is not restarted. Run "mesolite ps --standalone" to list standalone containers`,
    );
  if (app.kind === "notFound" && job.kind === "failed" && !job.isForbidden) throw new CommandError(job.message);
  const ids = `App IDs begin with "/".`;
  if (app.kind === "notFound")
    throw new CommandError(
      `No app, job, framework or role is named ${name} (checked ${shown(marathon)} and ${shown(master)}). ${ids}`,
    );
  if (app.isForbidden) throw new CommandError(`No app, job, framework or role that you may view is named ${name}. ${ids}`);
  throw new CommandError(
    `No framework or role is named ${name} at ${shown(master)}. ${ids} Apps could not be checked: ${app.message}`,
  );
}

async function byName(
  name: string,
  master: string,
  explain: (query: { frameworkId?: string; role?: string }) => Promise<OfferExplanation | undefined>,
): Promise<OfferExplanation | undefined> {
  type Summary = { readonly frameworks: readonly { readonly id: string; readonly name: string }[] };
  const summary = await optional(masterAt(master).connection.get<Summary>("/state-summary"));
  const named = summary?.frameworks.find((framework) => framework.name === name);
  return named && explain({ frameworkId: named.id });
}
