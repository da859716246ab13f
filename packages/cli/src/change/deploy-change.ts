import { routeOf } from "../apply/route-of.ts";
import { waitForApps } from "../apply/wait-for-apps.ts";
import type { WaitOptions } from "../apply/wait-options.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { askToChange } from "../cluster/change-request.ts";
import { print } from "../terminal/print.ts";
import { CommandError } from "../report.ts";
import { failureOf } from "../apply/deployments.ts";

export type Options = WaitOptions & Addresses;

/** What is to be as wanted in the end. */
interface Subject {
  readonly id: string;
  readonly isGroup?: boolean;
}

interface Change extends Subject {
  readonly method: "PUT" | "POST" | "DELETE";
  /** Below /v2. */
  readonly path: string;
  readonly json?: string;
}

/** Asks Marathon for a change, and waits until it is made, as its options say. */
export async function carryOut(change: Change, options: Options): Promise<void> {
  await follow(await begin(change, options), change, options);
}

/** @returns the deployment's id */
export async function begin({ path, id, method, json }: Change, options: Options): Promise<string> {
  const url = new URL(`${options.marathon}/v2/${path}`);
  if (options.force) url.searchParams.set("force", "true");
  const { text, headers } = await askToChange(url, { method, about: id, ...(json !== undefined && { json }) });
  const answer = (text === "" ? {} : JSON.parse(text)) as { readonly deploymentId?: string };
  return String(headers["marathon-deployment-id"] ?? answer.deploymentId);
}

/** Waits until a deployment is done, as the options say. */
export async function follow(
  deploymentId: string,
  { id, isGroup }: Subject,
  { marathon, wait, timeout }: Options,
): Promise<void> {
  if (!wait) return print(`${id}: deployment ${deploymentId} started\n`);
  const route = routeOf(isGroup ? { id, apps: [] } : { id });
  const missing = route ? await waitForApps(marathon, deploymentId, route, timeout) : [];
  const failure = await failureOf(marathon, deploymentId);
  if (failure !== undefined) throw new CommandError(`The deployment of ${id} failed: ${failure}.`);
  if (missing.length > 0)
    throw new CommandError(`${missing[0]} is not running as defined. Run "mesolite explain ${missing[0]}" to see why.`);
}
