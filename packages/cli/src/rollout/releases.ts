/** `versions` and `rollback` for a group. */
import type { Release, ReleaseList } from "@mesolite/api";
import { withMachineNames } from "@mesolite/client";
import { follow, type Options, startDeployment } from "../change/deploy-change.ts";
import { change, marathonAt, required } from "../cluster/request.ts";
import { problemText } from "../cluster/error-text.ts";
import { consentsOf, requireConsent } from "../plan/objections.ts";
import { planReport } from "../plan/plan-report.ts";
import { keptVariableLines } from "../plan/secret-lines.ts";
import { CommandError } from "../report.ts";
import { type Listing, table } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";

function fetchReleases(id: string, marathon: string): Promise<ReleaseList> {
  return required(marathonAt(marathon).releases.list(id), ({ code, body }) =>
    code === "routeNotFound"
      ? `${id} is a group, and Apache Marathon keeps no releases of groups. Specify one of the group's apps`
      : `${id}: ${problemText(body)}`,
  );
}

export async function releaseListing(id: string, marathon: string): Promise<Listing> {
  const { releases } = await fetchReleases(id, marathon);
  return {
    json: releases,
    isCompact: true,
    text: (width) => releaseTable(id, releases, width),
    empty: `${id} has no releases. The next "mesolite apply" that changes the group records one`,
  };
}

export function releaseTable(id: string, releases: readonly Release[], width = 0): string {
  const hasCommits = releases.some(({ revision }) => revision);
  const rows = releases.map((release) => {
    const { number, version, principal = "-", outcome, reason, revision } = release;
    const changes = `${changesText(id, release)}${reason ? ` (${withMachineNames(reason)})` : ""}`;
    const commit = revision ? revisionText(revision) : "-";
    return [String(number), version.slice(0, 16).replace("T", " "), principal, outcome, ...(hasCommits ? [commit] : []), changes];
  });
  return table(["RELEASE", "TIME (UTC)", "BY", "OUTCOME", ...(hasCommits ? ["COMMIT"] : []), "CHANGES"], rows, width);
}

export function revisionText({ commit, branch, hasChanges }: NonNullable<Release["revision"]>): string {
  return [commit.slice(0, 8), branch, hasChanges && "(modified)"].filter(Boolean).join(" ");
}

function changesText(groupId: string, { kind, restores, changes, secrets, discardedSecrets = [] }: Release): string {
  const nameOf = (id: string): string => id.slice(groupId.length + 1);
  const listed = (verb: string, names: readonly string[]): string[] => (names.length > 0 ? [`${verb} ${names.join(", ")}`] : []);
  const namesOf = (wanted: string): string[] => changes.flatMap((one) => (one.change === wanted ? nameOf(one.id) : []));
  return [
    ...(kind === "rollback" ? [`rollback to ${restores}`] : kind === "snapshot" ? ["deployed without a release"] : []),
    ...changes.flatMap((one) => (one.change === "update" ? `${nameOf(one.id)}: ${one.fields.join(", ") || "restarted"}` : [])),
    ...listed("added", namesOf("create")),
    ...listed("removed", namesOf("remove")),
    ...listed(
      "secret",
      secrets.filter((name) => !discardedSecrets.includes(name)),
    ),
    ...listed("discarded the new value of", discardedSecrets),
  ].join("; ");
}

/** Returns a group to its previous release that succeeded, or to the release `to`. */
export async function rollBackGroup(id: string, options: Options & { readonly to?: string }): Promise<void> {
  const { marathon, force, wait } = options;
  if (options.to !== undefined && !/^\d{1,9}$/.test(options.to))
    throw new CommandError(`${id} is a group, so --to must be the number of a release. "mesolite versions ${id}" lists them`);
  const client = marathonAt(marathon).releases;
  const { releases, rollbackTarget } = await fetchReleases(id, marathon);
  // With an explicit target, two users who roll back at the same time do not go back two releases.
  const to = options.to === undefined ? rollbackTarget : Number(options.to);
  const planned = await change(id, client.planRollBack(id, { to, force }));
  const report = planReport({ ...planned, deployments: [] }, { isBrief: true });
  await print(
    planned.apps.length > 0
      ? `Rolling back ${id} to release ${to}. Volumes stay as they are, and no migration runs.\n${report}\n`
      : `${id} already has the definitions of release ${to}. The next rollback goes further back.\n`,
  );
  if (planned.apps.length === 0) for (const line of keptVariableLines(planned)) await print(`${line}\n`);
  const undone = releases.filter(({ number, outcome }) => number > Number(to) && outcome === "succeeded");
  for (const name of new Set(undone.flatMap(({ secrets }) => secrets))) await print(`Secret ${name} keeps its current value\n`);
  requireConsent(planned, options);
  const accept = consentsOf(options);
  if (!force && planned.apps.some(({ waiting }) => waiting) && planned.apps.some((app) => app.change === "remove"))
    await print("The removed apps stop last. To free their resources first, repeat the command with --force\n");
  await follow(
    await startDeployment(id, client.rollBack(id, { to, force, accept })),
    { id, isGroup: true, plan: planned },
    options,
  );
  if (wait && planned.apps.length > 0) await print(`${id} is back at release ${to}.\n`);
}
