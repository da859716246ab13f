import type { Deployment, VersionRecord } from "@mesolite/api";
import { affectedBy, listDeployments } from "../apply/deployments.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { change, marathonAt, MissingRouteError, optional } from "../cluster/request.ts";
import { columns } from "../terminal/columns.ts";
import { type ListingOptions, showListing } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { follow, type Options, startDeployment } from "../change/deploy-change.ts";
import { find, findApp, idOf } from "../change/find-app.ts";
import { consentsOf, requireConsent } from "../plan/objections.ts";
import { planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { legacyRollBack } from "./legacy-rollback.ts";
import { releaseListing, rollBackGroup } from "./releases.ts";

/** Promotes the canaries of one app or pod. */
export async function promote(name: string, options: Options): Promise<void> {
  const id = idOf(name);
  const deployment = await deploymentOf(options.marathon, id);
  if (!deployment || !(deployment.pausedApps?.includes(id) ?? deployment.isPaused))
    throw new CommandError(`${id} has no canaries waiting for promotion. Run "mesolite explain ${id}" to see its state.`);
  await change(id, marathonAt(options.marathon).deployments.promote(deployment.id, { app: id }));
  await print(`${id}: replacing its remaining instances\n`);
  await follow(deployment.id, { id }, options);
}

/** Rolls back a group, or one app or pod to its last healthy version or to the version `to`. */
export async function rollBack(name: string, options: Options & { readonly to?: string }): Promise<void> {
  const id = idOf(name);
  const { marathon, to } = options;
  const deployment = await deploymentOf(marathon, id);
  // Prefer the deployment, because an app that is being removed is no longer listed anywhere else.
  const kind = deployment ? (deployment.affectedPods?.includes(id) ? "pods" : "apps") : await kindOf(id, marathon);
  if (kind === "groups") return rollBackGroup(id, options);
  const client = marathonAt(marathon);
  const planned = await change(id, client.plans.rollBack(kind, id, { version: to })).catch((error: unknown) => {
    if (!(error instanceof MissingRouteError)) throw error;
  });
  if (!planned) return legacyRollBack(id, deployment, to, options);
  await print(planReport({ ...planned, deployments: [] }));
  requireConsent(planned, options);
  const accept = consentsOf(options);
  const deploymentId = await startDeployment(id, client[kind].rollBack(id, { version: to, accept }));
  const differences = planned.apps.flatMap((app) => app.differences);
  // After the rollback, the digest already matches the old files, so `apply` stores them without a restart.
  if (
    differences.some(({ path, before, after }) => path === "/compose/configDigest" && before !== undefined && after !== undefined)
  )
    writeErr(
      `${id}: warning: a rollback does not restore configs and mounted files, so new tasks get the content of the last apply. Restore the project's previous files, then run "mesolite apply" and "mesolite restart ${id}"\n`,
    );
  const others = deployment ? affectedBy(deployment).filter((other) => other !== id) : [];
  if (others.length > 0) await print(`Not rolled back: ${others.join(", ")}\n`);
  await follow(deploymentId, { id }, options);
}

const healthTexts: Readonly<Record<VersionRecord["health"], string>> = { healthy: "yes", never: "never", unknown: "unknown" };

/** Prints the releases of a group, or the stored versions of an app or pod, newest first. */
export async function listVersions(name: string, options: Addresses & ListingOptions): Promise<void> {
  const id = idOf(name);
  const kind = await kindOf(id, options.marathon);
  if (kind === "groups") return showListing(options, () => releaseListing(id, options.marathon));
  await showListing(options, async () => {
    const list = await optional(marathonAt(options.marathon)[kind].versions(id, { embed: ["history"] }));
    const history = list?.history;
    if (!history) throw new CommandError("This server does not record which versions were healthy. It is Apache Marathon.");
    return { json: history, isCompact: true, text: () => versionTable(history) };
  });
}

function versionTable(history: readonly VersionRecord[]): string {
  const hasPrincipals = history.some(({ principal }) => principal !== undefined);
  const rows = history.map(({ version, isCurrent, health, instances, lastConfigChangeAt, principal = "-" }) => [
    version,
    healthTexts[health],
    String(instances ?? "-"),
    ...(hasPrincipals ? [principal] : []),
    [isCurrent ? "current" : [], lastConfigChangeAt === version ? [] : `same configuration as ${lastConfigChangeAt}`]
      .flat()
      .join("; "),
  ]);
  return columns([["VERSION", "WAS HEALTHY", "INSTANCES", ...(hasPrincipals ? ["CHANGED BY"] : []), "NOTE"], ...rows]);
}

async function kindOf(id: string, marathon: string): Promise<"apps" | "pods" | "groups"> {
  return ((await find(id, marathon)) ?? (await findApp(id, marathon))).kind;
}

async function deploymentOf(marathon: string, id: string): Promise<Deployment | undefined> {
  return (await listDeployments(marathon)).find((deployment) => affectedBy(deployment).includes(id));
}
