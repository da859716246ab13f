import { spanText } from "@mesolite/base/span-text";
import type { Addresses } from "../ask/addresses.ts";
import { lockedText } from "../ask/ask-to-change.ts";
import { known } from "../ask/ask.ts";
import { print } from "../ask/print.ts";
import { canForecast, forecastOf } from "../plan/forecast.ts";
import { planReport } from "../plan/plan-report.ts";
import { CommandError } from "../report.ts";
import { jobsInOrder, missingJobs } from "./jobs-in-order.ts";
import { type Definition, readDefinitions } from "./read-definitions.ts";
import { send } from "./send.ts";
import { waitForApps } from "./wait-for-apps.ts";
import type { WaitOptions } from "./wait-options.ts";

/**
 * Shows what all definitions would change, hands them to Marathon, and waits until their apps run. Nothing is changed where one is refused:
 * the plan finds out, with a Marathon that makes plans.
 * @throws CommandError for the first definition that is refused, and for apps that come to nothing
 */
export async function apply(
  files: readonly string[],
  { wait, timeout, force, marathon }: WaitOptions & Addresses,
): Promise<void> {
  const definitions = jobsInOrder(await readDefinitions(files));
  const isPlanned = await canForecast(marathon);
  if (isPlanned) await print(await plannedAll(definitions, marathon, force === true));
  const begun = [];
  for (const definition of definitions) {
    const answer = (await send(definition, marathon, { force, isPlanned })) as { readonly deploymentId: string } | SavedJob;
    if ("deploymentId" in answer) begun.push({ ...definition, deploymentId: answer.deploymentId });
    else await print(`${savedText(answer)}\n`);
  }
  const missing: string[] = [];
  for (const definition of begun) {
    const { file, route, deploymentId } = definition;
    if (wait && route) missing.push(...(await waitForApps(marathon, deploymentId, route, timeout)));
    else await print(`${file}: deployment ${deploymentId} has begun\n`);
    if (wait && isPlanned) await requireLasting(definition, marathon);
  }
  if (missing.length > 0) {
    const apps = missing.length === 1 ? missing[0] : `${missing.length} apps`;
    throw new CommandError(
      `${apps} ${missing.length === 1 ? "does" : "do"} not run as wanted. "mesolite explain ${missing[0]}" says why; "mesolite rollback ${missing[0]}" takes the change back.`,
    );
  }
}

/** A job is saved at once: nothing of it runs until it is due. */
interface SavedJob {
  readonly id: string;
  readonly schedules: readonly { readonly nextRunAt?: string }[];
  readonly dependencies?: readonly { readonly id: string }[];
}

function savedText({ id, schedules, dependencies = [] }: SavedJob): string {
  const [next] = schedules
    .flatMap(({ nextRunAt }) => (nextRunAt === undefined ? [] : [Date.parse(nextRunAt)]))
    .toSorted((a, b) => a - b);
  if (next !== undefined) return `${id} is saved: it runs next in ${spanText(next - Date.now())}`;
  const others = dependencies.map((one) => one.id).join(" and ");
  return `${id} is saved: ${others === "" ? `"mesolite job run ${id}" runs it` : `it runs after ${others}`}`;
}

/** A deployment that was not done in time, or that somebody took back, has left everything as it was before. */
async function requireLasting(definition: Definition & { readonly deploymentId: string }, marathon: string): Promise<void> {
  const { apps } = await forecastOf(definition, marathon);
  if (apps.length === 0) return;
  const events = await known<readonly FailedDeployment[]>(`${marathon}/v2/events/recent`, "--marathon");
  const failed = events?.find(({ eventType, id }) => eventType === "deployment_failed" && id === definition.deploymentId);
  const why = failed?.reason ?? "somebody has changed the same apps since";
  throw new CommandError(`${definition.file} is not what runs: ${why}`);
}

interface FailedDeployment {
  readonly eventType: string;
  readonly id?: string;
  readonly reason?: string;
}

/** @throws CommandError for all that are refused, before anything is printed or changed */
async function plannedAll(definitions: readonly Definition[], marathon: string, isForced: boolean): Promise<string> {
  const [plans, refusals]: [string[], string[]] = [[], [...(await missingJobs(definitions, marathon))]];
  for (const definition of definitions) {
    try {
      plans.push(await planned(definition, marathon, isForced));
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      refusals.push(error.message);
    }
  }
  if (refusals.length === 0) return plans.join("");
  const rest = definitions.length > 1 ? ["Nothing has been changed, also not by the other files."] : [];
  throw new CommandError([...refusals, ...rest].join("\n"));
}

async function planned(definition: Definition, marathon: string, isForced: boolean): Promise<string> {
  const { deployments, ...forecast } = await forecastOf(definition, marathon);
  if (deployments.length > 0 && !isForced) throw new CommandError(lockedText(definition.file));
  return forecast.apps.length === 0
    ? `${definition.file}: nothing to change\n`
    : `${planReport({ ...forecast, deployments: [] })}\n`;
}
