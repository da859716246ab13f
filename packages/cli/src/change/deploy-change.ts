import { posix } from "node:path";
import type { Plan } from "@mesolite/api";
import type { WriteResult } from "@mesolite/client";
import { routeOf } from "../apply/route-of.ts";
import { waitForApps } from "../apply/wait-for-apps.ts";
import type { WaitOptions } from "../apply/wait-options.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { change } from "../cluster/request.ts";
import { print } from "../terminal/print.ts";
import { CommandError } from "../report.ts";
import { failureOf } from "../apply/deployments.ts";

export type Options = WaitOptions & Addresses;

/** The app, pod or group that is being changed. */
interface Subject {
  readonly id: string;
  readonly isGroup?: boolean;
  /** The plan of a group's change. The subgroups that it leaves alone, such as other projects, are not awaited. */
  readonly plan?: Pick<Plan, "apps">;
}

/** Waits for Marathon to accept a change, and then for its deployment, unless --no-wait is set. */
export async function deployChange(subject: Subject, request: Promise<WriteResult>, options: Options): Promise<void> {
  await follow(await startDeployment(subject.id, request), subject, options);
}

/** Waits for Marathon to accept a change. @returns the ID of its deployment */
export async function startDeployment(id: string, request: Promise<WriteResult>): Promise<string> {
  return String((await change(id, request)).deploymentId);
}

/** Waits until a deployment finishes, subject to `--no-wait` and `--timeout`. */
export async function follow(
  deploymentId: string,
  { id, isGroup, plan }: Subject,
  { marathon, wait, timeout }: Options,
): Promise<void> {
  if (!wait) return print(`${id}: deployment ${deploymentId} started\n`);
  const route = routeOf(isGroup ? { id, apps: [] } : { id });
  const groupIds = plan && new Set([id, ...plan.apps.map((app) => posix.dirname(app.id))]);
  const isOurs = (appId: string): boolean => route?.isOurs(appId) === true && (groupIds?.has(posix.dirname(appId)) ?? true);
  const missing = route ? await waitForApps(marathon, deploymentId, { isOurs }, timeout) : [];
  const failure = await failureOf(marathon, deploymentId);
  if (failure !== undefined) throw new CommandError(`The deployment of ${id} failed: ${failure}.`);
  if (missing.length > 0)
    throw new CommandError(`${missing[0]} is not running as defined. Run "mesolite explain ${missing[0]}" to see why.`);
}
