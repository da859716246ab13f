import { type QueuedRun, runQueueLimits, waitReasons } from "@mesolite/api";
import { spanText } from "@mesolite/base/span-text";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { bestEffort, marathonAt } from "../cluster/request.ts";
import { stopRuns } from "../job/job-command.ts";
import { jobRequest, queueRequest } from "../job/jobs-api.ts";
import { CommandError, report } from "../report.ts";
import { addListingOptions, type Listing, type ListingOptions, sections, showListing, table } from "../terminal/listing.ts";
import { cleanText, print } from "../terminal/print.ts";
import { waitReason } from "./wait-reason.ts";

/** The number of queues whose first run is explained. Each explanation is a request to the master. */
const maxExplained = 5;

type ListOptions = Addresses & ListingOptions & { readonly limit: string };

export function addQueueCommand(program: Command): void {
  const queue = program
    .command("queue")
    .usage("[list] | priority JOB NUMBER [RUN] | cancel JOB [RUN]...")
    .description("List the waiting and running job runs, change their priority, or cancel them");
  const add = (name: string, description: string, isDefault = false): Command =>
    addAddresses(queue.command(name, { isDefault }).description(description));
  addListingOptions(add("list", "list the runs with their position, owner and the reason why they wait", true))
    .option("--limit <number>", "maximum number of runs to list", String(runQueueLimits.default))
    .action((options: ListOptions) => report(() => showListing(options, () => queueListing(options))));
  add("priority <job> <number> [run]", "set the priority of a job's active runs, or of one run, from -1000 to 1000").action(
    (id: string, priority: string, run: string | undefined, options: Addresses) =>
      report(() => setPriority(id, priority, run, options)),
  );
  add("cancel <job...>", "cancel the active runs of each job, or only the runs whose IDs follow it").action(
    (names: string[], options: Addresses) => report(() => cancel(names, options)),
  );
}

async function queueListing({ marathon, limit, json }: ListOptions): Promise<Listing> {
  const { jobs } = marathonAt(marathon);
  const queue = await queueRequest(jobs.queue({ limit: Number(limit) }));
  const { runs, omitted, restricted } = queue;
  const first = json ? [] : runs.filter(({ reason }) => reason === "resources").slice(0, maxExplained);
  const details = await Promise.all(
    first.map(async ({ jobId }) => {
      const explanation = await bestEffort(jobs.explain(jobId));
      const text = explanation && waitReason(explanation).text;
      return text ? `${jobId}: ${cleanText(text)}\n` : "";
    }),
  );
  const header = ["ROLE", "POSITION", "JOB", "OWNER", "PRIORITY", "CPUS", "AGE", "STATE"];
  const rows = runs.toSorted((a, b) => a.role.localeCompare(b.role));
  const counts = new Map<string, number>();
  for (const { jobId } of runs) counts.set(jobId, (counts.get(jobId) ?? 0) + 1);
  return {
    json: queue,
    text: (width) =>
      sections(
        table(
          header,
          rows.map((run) => rowOf(run, counts.get(run.jobId) !== 1)),
          width,
        ),
        details.join(""),
      ),
    empty: 'There are no active runs. Start one with "mesolite run -- COMMAND"',
    warnings: [
      omitted > 0 ? `Runs beyond --limit: ${omitted}` : undefined,
      restricted > 0 ? `Waiting runs of other teams: ${restricted}` : undefined,
    ],
  };
}

function rowOf(run: QueuedRun, needsRunId: boolean): string[] {
  const { id, jobId, role, position = "-", owner = "-", priority, tasks, needs, createdAt, state, reason } = run;
  const cpus = `${tasks > 1 ? `${tasks} x ` : ""}${needs["cpus"] ?? 0}`;
  const age = spanText(Math.max(0, Date.now() - Date.parse(createdAt)));
  const name = needsRunId ? `${jobId} ${id}` : jobId;
  return [role, String(position), name, owner, String(priority), cpus, age, (reason && waitReasons[reason]) ?? state];
}

async function setPriority(id: string, priority: string, run: string | undefined, { marathon }: Addresses): Promise<void> {
  if (!/^-?\d+$/.test(priority)) throw new CommandError(`The priority must be a whole number, but is "${priority}"`);
  const { jobs } = marathonAt(marathon);
  const runs = run === undefined ? (await jobRequest(jobs.runs(id))).map((active) => active.id) : [run];
  if (runs.length === 0) throw new CommandError(`${id} has no active runs`);
  for (const runId of runs) {
    await queueRequest(jobs.setPriority(id, runId, Number(priority)));
    await print(`Run ${runId} of ${id} has priority ${priority}\n`);
  }
}

/** A name that fails does not keep the others from being canceled. */
async function cancel(names: readonly string[], addresses: Addresses): Promise<void> {
  const isRun = (index: number): boolean => index > 0 && /^\d{14}|[A-Z]/.test(names[index] ?? "");
  const problems: string[] = [];
  let job = "";
  for (const [index, name] of names.entries()) {
    if (!isRun(index)) job = name;
    if (!isRun(index) && isRun(index + 1)) continue;
    await stopRuns(job, isRun(index) ? name : undefined, addresses).catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error;
      problems.push(error.message);
    });
  }
  if (problems.length > 0) throw new CommandError(problems.join("\n"));
}
