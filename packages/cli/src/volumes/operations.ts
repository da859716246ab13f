/** Starts, follows, lists and cancels the operations that Marathon runs on volumes. */
import { setTimeout as sleep } from "node:timers/promises";
import type { VolumeOperation, VolumeOperationRequest } from "@mesolite/api";
import { bytesText } from "@mesolite/base";
import type { WaitOptions } from "../apply/wait-options.ts";
import { agoText } from "../apps/app-table.ts";
import type { Addresses } from "../cluster/addresses.ts";
import { problemText } from "../cluster/error-text.ts";
import { attempt, marathonAt, required } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { type ListingOptions, showListing, table } from "../terminal/listing.ts";
import { cleanText, print, writeErr } from "../terminal/print.ts";
import { withProgress } from "../terminal/progress.ts";

export type OperationOptions = Addresses &
  ConfirmOptions &
  Partial<WaitOptions> & { readonly dryRun?: true; readonly skipMigrations?: true };

/** Marathon may read the backup repository before it responds. */
export const requestTimeoutMs = 90_000;
const pollIntervalMs = 250;
/** Longer than a failover. */
const maxOutageMs = 120_000;

export function volumeRequest<T>(request: Promise<T>): Promise<T> {
  return required(request, ({ code, server, body }) =>
    code === "routeNotFound" || code === "methodNotAllowed"
      ? `${server} cannot do this: it is Apache Marathon`
      : problemText(body),
  );
}

export async function runOperations(request: VolumeOperationRequest, options: OperationOptions): Promise<void> {
  const operations = await startOperations(request, options);
  if (options.wait === false) {
    for (const one of operations) await print(`Started the ${nameOf(one)}. "mesolite volumes operations" shows its progress\n`);
    return;
  }
  for (const finished of await followOperations(operations, options)) await print(`${resultText(finished)}\n`);
}

/** Asks first if the request stops tasks or replaces data. A dry run only prints the plan, and returns no operations. */
export async function startOperations(
  request: VolumeOperationRequest,
  options: OperationOptions,
): Promise<readonly VolumeOperation[]> {
  const { volumeOperations } = marathonAt(options.marathon, requestTimeoutMs);
  if (!["move", "restore", "import"].includes(request.kind)) return volumeRequest(volumeOperations.start(request));
  const planned = await volumeRequest(volumeOperations.start(request, { dryRun: true }));
  for (const one of planned) await print(planText(one));
  if (options.dryRun) return [];
  const unreachable = [...new Set(planned.flatMap(({ unreachableMachine }) => unreachableMachine ?? []))].join(" and ");
  await requireConfirmation(
    unreachable ? cleanText(`Is ${unreachable} powered off?`) : "Continue?",
    "Nothing was changed.",
    options,
  );
  const confirmed = options.yes ? request : { ...request, machineIsOff: unreachable !== "" };
  // A scheduled backup may have finished since the user saw the plan.
  const backup = planned.length === 1 ? planned[0]?.backup?.id : undefined;
  return volumeRequest(volumeOperations.start(backup === undefined ? confirmed : { ...confirmed, at: undefined, backup }));
}

function isFinished({ step }: VolumeOperation): boolean {
  return step === "done" || step === "failed" || step === "cancelled";
}

/** Shows the progress until every operation has finished, or satisfies `until`. @throws CommandError if one did not succeed */
export async function followOperations(
  operations: readonly VolumeOperation[],
  { marathon, timeout = Infinity }: OperationOptions,
  until = isFinished,
): Promise<readonly VolumeOperation[]> {
  const deadlineMs = performance.now() + timeout;
  const results: VolumeOperation[] = [];
  await withProgress("", async (show) => {
    for (let current of operations) {
      let [reported, answeredAtMs] = ["", performance.now()];
      while (!isFinished(current) && !until(current)) {
        const line = cleanText(`${current.target}: ${stepText(current)}`);
        if (!process.stderr.isTTY && line !== reported) writeErr(`${(reported = line)}\n`);
        show(`${line} ${amountText(current)}`);
        const continues = `The ${nameOf(current)} continues; see "mesolite volumes operations"`;
        if (performance.now() > deadlineMs) throw new CommandError(`Timed out. ${line}. ${continues}`);
        await sleep(pollIntervalMs);
        const outcome = await attempt(marathonAt(marathon).volumeOperations.get(current.id));
        if (outcome.kind === "notFound") throw new CommandError(`Marathon no longer has the ${nameOf(current)}`);
        if (outcome.kind === "found") [current, answeredAtMs] = [outcome.value, performance.now()];
        else if (outcome.isForbidden || performance.now() - answeredAtMs > maxOutageMs)
          throw new CommandError(`${outcome.message}. ${continues}`);
      }
      results.push(current);
    }
  });
  if (results.some((one) => isFinished(one) && one.step !== "done")) throw new CommandError(results.map(resultText).join("\n"));
  return results;
}

export function listOperations(target: string | undefined, options: Addresses & ListingOptions): Promise<void> {
  return showListing(options, async () => {
    const operations = await volumeRequest(marathonAt(options.marathon).volumeOperations.list({ target }));
    const rows = operations.map((one) => [
      one.id.slice(0, 8),
      one.isScheduled ? `scheduled ${one.kind}` : one.kind,
      one.target,
      agoText(one.startedAt, Date.now()),
      `${stepText(one)} ${amountText(one)}`.trim(),
    ]);
    return {
      json: operations,
      text: () => table(["OPERATION", "KIND", "TARGET", "STARTED", "STATE"], rows),
      empty: "There are no recent volume operations.",
    };
  });
}

/** @param name the target of the operations, or the beginning of an ID */
export async function cancelOperations(name: string, { marathon }: Addresses): Promise<void> {
  const { volumeOperations } = marathonAt(marathon);
  const isNamed = ({ id, target }: VolumeOperation): boolean =>
    target === name || target === `/${name}` || (name.length >= 4 && id.startsWith(name));
  const active = (await volumeRequest(volumeOperations.list({}))).filter((one) => !isFinished(one) && isNamed(one));
  if (active.length === 0) throw new CommandError(`No operation in progress matches ${name}. See "mesolite volumes operations"`);
  for (const one of active) {
    await volumeRequest(volumeOperations.cancel(one.id));
    await print(`Cancelled the ${nameOf(one)}\n`);
  }
}

function nameOf({ kind, target, id }: VolumeOperation): string {
  return `${kind === "verify" ? "verification" : kind} of ${target} (${id.slice(0, 8)})`;
}

function planText(operation: VolumeOperation): string {
  const { kind, target, from, to, volumeIds, replaces, moves, stops, migrations, backup, message } = operation;
  const [oldId] = replaces && volumeIds.length === 1 ? volumeIds : [];
  const source = backup ? ` from ${backupText(backup)}` : "";
  const place = to === undefined ? "" : ` on ${to}`;
  const title =
    kind === "move"
      ? `Move ${target} from ${from} to ${to ?? "another machine"}`
      : `${kind === "restore" ? "Restore" : "Import into"} ${target}${source}${place}`;
  const notes = [
    replaces && `Replaces the data of: ${replaces.join(", ")}`,
    moves && `Moves with its current data: ${moves.join(", ")}`,
    stops.length > 0 && `Restarts when the new copy is ready: ${stops.join(", ")}`,
    migrations && `Runs again before the services start: ${migrations.join(", ")}`,
    backup && "The restored data lacks all changes since that backup",
    from !== undefined &&
      `Any current data on ${from} is retained${oldId ? `. To return to it: mesolite volumes restore ${target} --from ${oldId.slice(0, 8)}` : ""}`,
    message,
  ];
  return `${[title, ...notes].flatMap((line) => (line ? [cleanText(line)] : [])).join("\n  ")}\n`;
}

export function resultText(operation: VolumeOperation): string {
  const { kind, step, target, from, to, backup, message } = operation;
  if (step !== "done")
    return cleanText(
      `The ${nameOf(operation)} ${step === "failed" ? "failed" : "was cancelled"}${message ? `: ${message}` : ""}`,
    );
  const texts = {
    move: `Moved ${target} to ${to}. The old copy stays on ${from} until you delete it; see "mesolite volumes"`,
    backup: `Saved ${target}${backup ? ` as backup ${backup.id.slice(0, 8)}` : ""}`,
    restore: `Restored ${target} on ${to}`,
    verify: `Verified ${target}${backup ? `: ${backupText(backup)} can be restored` : ""}`,
    download: `Downloaded from ${target}`,
    export: `Exported ${target}`,
    import: `Imported into ${target}`,
  };
  return cleanText(`${texts[kind]}${message ? `. ${message}` : ""}`);
}

export function backupText({ id, time, release }: NonNullable<VolumeOperation["backup"]>): string {
  return `backup ${id.slice(0, 8)} of ${time.slice(0, 19)}Z (${agoText(time, Date.now())}${release === undefined ? "" : `, release ${release}`})`;
}

function stepText({ step, message }: VolumeOperation): string {
  const texts: Partial<Record<VolumeOperation["step"], string>> = {
    reserving: "reserving space",
    stopping: "stopping the tasks",
    finishing: "copying the last changes",
    starting: "starting the tasks",
  };
  return `${texts[step] ?? step}${message ? `: ${message}` : ""}`;
}

function amountText(operation: VolumeOperation): string {
  const { doneBytes, totalBytes } = operation;
  if (!doneBytes || isFinished(operation)) return "";
  return `(${bytesText(doneBytes)}${totalBytes ? ` of ${bytesText(totalBytes)}` : ""})`;
}
