import { affectedBy, type Deployment, listDeployments } from "../apply/deployments.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { askToChange, MissingRouteError } from "../cluster/change-request.ts";
import { known } from "../cluster/request.ts";
import { columns } from "../terminal/columns.ts";
import { print } from "../terminal/print.ts";
import { begin, follow, type Options } from "../change/deploy-change.ts";
import { findApp, idOf } from "../change/find-app.ts";
import { type Forecast, planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { legacyRollBack } from "./legacy-rollback.ts";

/** Promotes the canaries of one app or pod. */
export async function promote(name: string, options: Options): Promise<void> {
  const id = idOf(name);
  const deployment = await deploymentOf(options.marathon, id);
  if (!deployment || !(deployment.pausedApps?.includes(id) ?? deployment.isPaused))
    throw new CommandError(`${id} has no canaries waiting for promotion. Run "mesolite explain ${id}" to see its state.`);
  const url = `${options.marathon}/v2/deployments/${deployment.id}/promote?app=${id}`;
  await askToChange(url, { method: "POST", json: "{}", about: id });
  await print(`${id}: replacing its remaining instances\n`);
  await follow(deployment.id, { id }, options);
}

/** Rolls back one app or pod to its last healthy version, or to the version `to`. */
export async function rollBack(name: string, options: Options & { readonly to?: string }): Promise<void> {
  const id = idOf(name);
  const { marathon, to } = options;
  const deployment = await deploymentOf(marathon, id);
  // An app that a deployment removes is known only to that deployment.
  const kind = deployment ? (deployment.affectedPods?.includes(id) ? "pods" : "apps") : (await findApp(id, marathon)).kind;
  const path = `${kind}${id}/rollback${to === undefined ? "" : `?version=${encodeURIComponent(to)}`}`;
  const preview = new URL(`${marathon}/v2/${path}`);
  preview.searchParams.set("dryRun", "true");
  const planned = await askToChange(preview, { method: "POST", json: "{}", about: id }).catch((error: unknown) => {
    if (!(error instanceof MissingRouteError)) throw error;
  });
  if (!planned) return legacyRollBack(id, deployment, to, options);
  await print(planReport({ ...(JSON.parse(planned.text) as Forecast), deployments: [] }));
  const deploymentId = await begin({ method: "POST", path, json: "{}", id }, options);
  const others = deployment ? affectedBy(deployment).filter((other) => other !== id) : [];
  if (others.length > 0) await print(`Not rolled back: ${others.join(", ")}\n`);
  await follow(deploymentId, { id }, options);
}

interface Version {
  readonly version: string;
  readonly isCurrent: boolean;
  readonly health: "healthy" | "never" | "unknown";
  readonly instances?: number;
  readonly lastConfigChangeAt: string;
}

const healthTexts: Readonly<Record<Version["health"], string>> = { healthy: "yes", never: "never", unknown: "unknown" };

/** Prints the stored versions of an app or pod, newest first. */
export async function listVersions(name: string, { marathon, json }: Addresses & { readonly json?: true }): Promise<void> {
  const { kind, id } = await findApp(name, marathon);
  const url = `${marathon}/v2/${kind}${id}${kind === "pods" ? "::" : "/"}versions?embed=history`;
  const { history } = (await known<{ readonly history?: readonly Version[] }>(url, "--marathon")) ?? {};
  if (!history)
    throw new CommandError("This Marathon does not record the health of versions: it is Apache Marathon, or an older release.");
  if (json) return print(`${JSON.stringify(history)}\n`);
  const rows = history.map(({ version, isCurrent, health, instances, lastConfigChangeAt }) => [
    version,
    healthTexts[health],
    String(instances ?? "-"),
    [isCurrent ? "current" : [], lastConfigChangeAt === version ? [] : `configuration of ${lastConfigChangeAt}`]
      .flat()
      .join("; "),
  ]);
  await print(columns([["VERSION", "WAS HEALTHY", "INSTANCES", "NOTE"], ...rows]));
}

async function deploymentOf(marathon: string, id: string): Promise<Deployment | undefined> {
  return (await listDeployments(marathon)).find((deployment) => affectedBy(deployment).includes(id));
}
