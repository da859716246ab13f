/** Explains why a one-off run may not reach a service. */
import type { JobInput } from "@mesolite/api";
import { networkIdOf } from "@mesolite/base";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { emptyNetworkNote } from "../networks/empty-network-note.ts";

const maxProjects = 3;

export async function emptyNetworkNotes(job: JobInput, marathon: string): Promise<string[]> {
  const group = groupOf(job);
  const named = job.run.networks?.flatMap(({ name }) => (name ? (networkIdOf(name, group) ?? []) : [])) ?? [];
  // The caller may not be allowed to see the members of another group's network.
  const ids = named.filter((id) => isBelow(id, group));
  const list = ids.length > 0 ? await bestEffort(marathonAt(marathon).networks.list()) : undefined;
  return list ? ids.flatMap((id) => emptyNetworkNote(id, list) ?? []) : [];
}

/** Returns a hint for a failed run that was outside the Compose projects below its group. */
export async function projectHint(job: JobInput, marathon: string): Promise<string | undefined> {
  if (!job.run.docker || job.run.networks || job.gang) return undefined;
  const projects = (await bestEffort(marathonAt(marathon).projects.list())) ?? [];
  const options = projects.flatMap(({ id, services }) =>
    services.length > 0 && isBelow(id, groupOf(job)) ? `--group ${id}` : [],
  );
  if (options.length === 0) return undefined;
  return `if the command needs a service of a Compose project, run it in that project's group, as with ${options.slice(0, maxProjects).join(" or ")}`;
}

function groupOf({ id }: JobInput): string {
  return `/${id.split(".").slice(0, -1).join("/")}`;
}

function isBelow(id: string, group: string): boolean {
  return group === "/" || id.startsWith(`${group}/`);
}
