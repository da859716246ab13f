import { shownUrl as shown } from "@mesolite/net";
import type { Addresses } from "../cluster/addresses.ts";
import { aloneContainers } from "../cluster/standalone-containers.ts";
import { ask, known } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import type { AppExplanation, ClusterExplanation } from "./explanation.ts";

export type Found =
  | { readonly kind: "app"; readonly explanation: AppExplanation }
  | { readonly kind: "frameworks"; readonly explanation: ClusterExplanation };

/** An app or a job by its id, else a framework by its id or name, else a role. @throws CommandError with a sentence */
export async function findExplanation(name: string, { marathon, master }: Addresses): Promise<Found> {
  const app = await ask<AppExplanation>(`${marathon}/v2/apps/${encodePath(name)}/explain`, "--marathon");
  if (app.kind === "found") return { kind: "app", explanation: app.answer };
  const job = await ask<AppExplanation>(`${marathon}/v1/jobs/${encodeURIComponent(name)}/explain`, "--marathon");
  if (job.kind === "found") return { kind: "app", explanation: job.answer };
  if (name.startsWith("/")) {
    if (app.kind === "failed") throw new CommandError(app.message);
    throw new CommandError(`Marathon at ${shown(marathon)} has no app ${name}. Its apps: ${shown(marathon)}/v2/apps`);
  }
  // From here on only the master is needed; what was wrong with Marathon matters if the name turns out to be nobody's.
  // So does what is hidden from whoever asks.
  const hidden: string[] = [];
  const explain = async (query: string): Promise<ClusterExplanation | undefined> => {
    const asked = await ask<ClusterExplanation>(`${master}/explain?${query}`, "--master");
    if (asked.kind === "found") return asked.answer;
    if (asked.kind === "failed" && !asked.lacksRight) throw new CommandError(asked.message);
    if (asked.kind === "failed") hidden.push(asked.message);
    return undefined;
  };
  const found =
    (await explain(`framework_id=${encodeURIComponent(name)}`)) ??
    (await byName(name, master, explain)) ??
    (await explain(`role=${encodeURIComponent(name)}`));
  if (found !== undefined) return { kind: "frameworks", explanation: found };
  const [refusal] = hidden;
  if (refusal !== undefined) throw new CommandError(refusal);
  const [alone] = (await aloneContainers({ master })).tasks.filter(({ id }) => id === name);
  if (alone)
    throw new CommandError(
      `${name} is a container that stands alone, and runs on ${alone.host}: it waits for no offer, and nobody starts it again. mesolite ps --standalone lists such`,
    );
  const ids = `Apps' ids begin with "/".`;
  if (app.kind === "unknown")
    throw new CommandError(`No app, job, framework or role is called ${name} at ${shown(marathon)} and ${shown(master)}. ${ids}`);
  throw new CommandError(
    `No framework or role is called ${name} at ${shown(master)}. ${ids} Of apps nothing is known: ${app.message}`,
  );
}

async function byName(
  name: string,
  master: string,
  explain: (query: string) => Promise<ClusterExplanation | undefined>,
): Promise<ClusterExplanation | undefined> {
  type Summary = { readonly frameworks: readonly { readonly id: string; readonly name: string }[] };
  const summary = await known<Summary>(`${master}/state-summary`, "--master");
  const named = summary?.frameworks.find((framework) => framework.name === name);
  return named && explain(`framework_id=${encodeURIComponent(named.id)}`);
}

function encodePath(id: string): string {
  return id
    .split("/")
    .filter((part) => part !== "")
    .map(encodeURIComponent)
    .join("/");
}
