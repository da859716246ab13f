import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { addListingOptions, type Listing, type ListingOptions, showListing } from "../terminal/listing.ts";
import { print, writeErr } from "../terminal/print.ts";
import { CommandError, report } from "../report.ts";
import { jobReport, jobTable, scheduleText } from "./job-table.ts";
import { marathonAt } from "../cluster/request.ts";
import { findJob, jobRequest, listJobs } from "./jobs-api.ts";
import { runJob, type RunJobOptions } from "./run-job.ts";

interface ScheduleOptions {
  readonly timezone?: string;
  readonly schedule?: string;
  readonly on?: true;
  readonly off?: true;
}

/** Adds `job` with its subcommands. */
export function addJobCommand(program: Command): void {
  const job = program
    .command("job")
    .usage("[JOB] | run JOB | stop JOB [RUN] | schedule JOB [CRON]")
    .description("List, run, stop and schedule jobs. A job is a task that runs to completion, on demand or on a schedule")
    .addHelpText("after", '\nUse "mesolite apply FILE" to create or update a job, and "mesolite logs JOB" to see its output.\n');

  addListingOptions(command(job, "show [job]", "list all jobs, or show one job with its runs", { isDefault: true })).action(
    (id: string | undefined, options: Addresses & ListingOptions) =>
      report(() => showListing(options, () => jobListing(id, options))),
  );
  command(job, "run <job>", "run a job now and wait for it to finish; the exit status is 1 if the run fails")
    .option("--no-wait", "exit as soon as the run has started")
    .option("--resume", "continue the last run from its outputs; an array repeats only the ranks that did not succeed")
    .option("--upload <directory>", "first replace the directory that the job has uploaded")
    .action((id: string, options: RunJobOptions) => report(() => runJob(id, options)));
  command(job, "stop <job> [run]", "stop all active runs of a job, or one run").action(
    (id: string, run: string | undefined, options: Addresses) => report(() => stopRuns(id, run, options)),
  );
  command(job, "schedule <job> [cron]", 'show or set the schedule of a job, as in: mesolite job schedule report "30 2 * * 1-5"')
    .option("--timezone <name>", "time zone of the schedule, such as Europe/Berlin; a new schedule defaults to UTC")
    .option("--schedule <id>", "ID of the schedule to use if the job has several; if no schedule has this ID, a new one is added")
    .option("--off", "disable the schedule")
    .option("--on", "enable the schedule")
    .action((id: string, cron: string | undefined, options: Addresses & ScheduleOptions) =>
      report(() => schedule(id, cron, options)),
    );
}

function command(job: Command, name: string, description: string, options = {}): Command {
  return addAddresses(job.command(name, options).description(description));
}

async function jobListing(id: string | undefined, addresses: Addresses): Promise<Listing> {
  if (id !== undefined) {
    const job = await findJob(addresses, id);
    return { json: job, text: (width) => jobReport(job, Date.now(), width) };
  }
  const jobs = await listJobs(addresses);
  return {
    json: jobs,
    text: (width) => (jobs.length > 0 ? jobTable(jobs, Date.now(), width) : ""),
    empty: 'There are no jobs. Create one with "mesolite apply FILE"',
  };
}

export async function stopRuns(id: string, run: string | undefined, addresses: Addresses): Promise<void> {
  const { jobs } = marathonAt(addresses.marathon);
  const runs = run === undefined ? (await jobRequest(jobs.runs(id))).map((active) => active.id) : [run];
  for (const runId of runs) {
    await jobRequest(jobs.stopRun(id, runId));
    await print(`Stopping run ${runId} of ${id}\n`);
  }
  if (runs.length === 0) writeErr(`${id} has no active runs\n`);
}

async function schedule(id: string, cron: string | undefined, options: Addresses & ScheduleOptions): Promise<void> {
  const { schedules } = await findJob(options, id);
  const { timezone, on, off } = options;
  if (on && off) throw new CommandError("--on and --off cannot be combined");
  if (options.schedule === undefined && schedules.length > 1 && (cron ?? timezone ?? on ?? off) !== undefined)
    throw new CommandError(
      `${id} has several schedules. Select one with --schedule ${schedules.map((one) => one.id).join(" or ")}`,
    );
  const name = options.schedule ?? schedules[0]?.id ?? "default";
  const before = schedules.find((one) => one.id === name);
  const changes = {
    ...(cron && { cron }),
    ...(timezone && { timezone }),
    ...(on && { enabled: true }),
    ...(off && { enabled: false }),
  };
  if (Object.keys(changes).length === 0) {
    for (const one of schedules) await print(`${scheduleText(one, Date.now())}\n`);
    if (schedules.length === 0) writeErr(`${id} has no schedule. To add one, run: mesolite job schedule ${id} "30 2 * * *"\n`);
    return;
  }
  const expression = cron || before?.cron;
  if (expression === undefined)
    throw new CommandError(`${id} has no schedule ${name}. To create it, add a cron expression such as "30 2 * * *"`);
  const { jobs } = marathonAt(options.marathon);
  const body = { ...before, id: name, cron: expression, ...changes };
  const saved = await jobRequest(before ? jobs.updateSchedule(id, body) : jobs.addSchedule(id, body));
  await print(`${scheduleText(saved.body, Date.now())}\n`);
}
