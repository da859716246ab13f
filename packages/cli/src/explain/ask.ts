import { shownUrl as shown } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { aloneContainers } from "../cluster/standalone-containers.ts";
import { attempt, marathonAt, masterAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import type { AppExplanation, ClusterExplanation } from "./explanation.ts";

export type Found =
  | { readonly kind: "app"; readonly explanation: AppExplanation }
  | { readonly kind: "frameworks"; readonly explanation: ClusterExplanation };

/** An app or a job by its id, else a framework by its id or name, else a role. @throws CommandError with a sentence */
export async function findExplanation(name: string, { marathon, master }: Addresses): Promise<Found> {
  const app = await attempt(marathonAt(marathon).apps.explain(name) as Promise<object> as Promise<AppExplanation>);
  if (app.kind === "found") return { kind: "app", explanation: app.value };
  const job = await attempt(marathonAt(marathon).jobs.explain(name) as Promise<object> as Promise<AppExplanation>);
  if (job.kind === "found") return { kind: "app", explanation: job.value };
  if (name.startsWith("/")) {
    if (app.kind === "failed") throw new CommandError(app.message);
    throw new CommandError(`Marathon at ${shown(marathon)} has no app ${name}. Its apps: ${shown(marathon)}/v2/apps`);
  }
  // From here on only the master is needed; what was wrong with Marathon matters if the name turns out to be nobody's.
  // So does what is hidden from whoever asks.
  const hidden: string[] = [];
  const explain = async (query: { frameworkId?: string; role?: string }): Promise<ClusterExplanation | undefined> => {
    const asked = await attempt(masterAt(master).explain(query) as Promise<ClusterExplanation>);
    if (asked.kind === "found") return asked.value;
    if (asked.kind === "failed" && !asked.isForbidden) throw new CommandError(asked.message);
    if (asked.kind === "failed") hidden.push(asked.message);
    return undefined;
  };
  const found =
    (await explain({ frameworkId: name })) ?? (await byName(name, master, explain)) ?? (await explain({ role: name }));
  if (found !== undefined) return { kind: "frameworks", explanation: found };
  const [refusal] = hidden;
  if (refusal !== undefined) throw new CommandError(refusal);
  const [alone] = (await aloneContainers({ master })).tasks.filter(({ id }) => id === name);
  if (alone)
    throw new CommandError(
      `${name} is a container that stands alone, and runs on ${alone.host}: it waits for no offer, and nobody starts it again. mesolite ps --standalone lists such`,
    );
  const ids = `Apps' ids begin with "/".`;
  if (app.kind === "notFound")
    throw new CommandError(`No app, job, framework or role is called ${name} at ${shown(marathon)} and ${shown(master)}. ${ids}`);
  throw new CommandError(
    `No framework or role is called ${name} at ${shown(master)}. ${ids} Of apps nothing is known: ${app.message}`,
  );
}

async function byName(
  name: string,
  master: string,
  explain: (query: { frameworkId?: string; role?: string }) => Promise<ClusterExplanation | undefined>,
): Promise<ClusterExplanation | undefined> {
  type Summary = { readonly frameworks: readonly { readonly id: string; readonly name: string }[] };
  const summary = await optional(masterAt(master).connection.get<Summary>("/state-summary"));
  const named = summary?.frameworks.find((framework) => framework.name === name);
  return named && explain({ frameworkId: named.id });
}
