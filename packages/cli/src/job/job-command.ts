import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { endWithReader, print, writeErr } from "../terminal/print.ts";
import { CommandError, report } from "../report.ts";
import { jobReport, jobTable, scheduleText } from "./job-table.ts";
import { type ActiveRun, askJobs, findJob, type Job, type Schedule } from "./jobs-api.ts";
import { runJob } from "./run-job.ts";

interface ScheduleOptions {
  readonly timezone?: string;
  readonly schedule?: string;
  readonly on?: true;
  readonly off?: true;
}

/** Adds `job` with its own commands. */
export function addJobCommand(program: Command): void {
  const job = program
    .command("job")
    .usage("[JOB] | run JOB | stop JOB [RUN] | schedule JOB [CRON]")
    .description("Jobs run to completion, by hand or by schedule. Without more, list them; with a job's id, show its runs")
    .addHelpText(
      "after",
      "\nmesolite apply FILE makes a job of a JSON file or changes it, mesolite logs JOB shows what it printed.\n",
    );

  command(job, "show [job]", "list all jobs, or show one with its runs", { isDefault: true })
    .option("--json", "print everything, as data")
    .action((id: string | undefined, options: Addresses & { readonly json?: true }) => act(() => show(id, options)));
  command(job, "run <job>", "run a job now, and wait until it is over: the exit status tells how")
    .option("--no-wait", "end as soon as it has begun")
    .action((id: string, options: Addresses & { readonly wait: boolean }) => act(() => runJob(id, options)));
  command(job, "stop <job> [run]", "end the runs of a job that are under way, or one of them").action(
    (id: string, run: string | undefined, options: Addresses) => act(() => stop(id, run, options)),
  );
  command(job, "schedule <job> [cron]", 'say when a job runs: mesolite job schedule report "30 2 * * 1-5"')
    .option("--timezone <name>", "whose clocks count, such as Europe/Berlin; UTC for a new schedule")
    .option("--schedule <id>", "which schedule, of a job with several; one that is new is added")
    .option("--off", "disable it")
    .option("--on", "enable it again")
    .action((id: string, cron: string | undefined, options: Addresses & ScheduleOptions) =>
      act(() => schedule(id, cron, options)),
    );
}

function command(job: Command, name: string, description: string, options = {}): Command {
  return addAddresses(job.command(name, options).description(description));
}

function act(run: () => Promise<void>): Promise<void> {
  endWithReader();
  return report(run);
}

async function show(id: string | undefined, { json, ...addresses }: Addresses & { readonly json?: true }): Promise<void> {
  const found =
    id === undefined ? await askJobs<readonly Job[]>(addresses, "?embed=activeRuns&embed=history") : await findJob(addresses, id);
  if (json) return print(`${JSON.stringify(found, null, 2)}\n`);
  const width = process.stdout.isTTY ? process.stdout.columns : undefined;
  if (!Array.isArray(found)) return print(jobReport(found as Job, Date.now(), width));
  if (found.length > 0) return print(jobTable(found as Job[], Date.now(), width));
  writeErr("There are no jobs. mesolite apply FILE makes one of a JSON file\n");
}

async function stop(id: string, run: string | undefined, addresses: Addresses): Promise<void> {
  const path = `/${encodeURIComponent(id)}/runs`;
  const runs = run === undefined ? (await askJobs<readonly ActiveRun[]>(addresses, path)).map((active) => active.id) : [run];
  for (const runId of runs) {
    await askJobs(addresses, `${path}/${encodeURIComponent(runId)}/actions/stop`, { method: "POST" });
    await print(`Run ${runId} of ${id} is being stopped\n`);
  }
  if (runs.length === 0) writeErr(`No run of ${id} is under way\n`);
}

async function schedule(id: string, cron: string | undefined, options: Addresses & ScheduleOptions): Promise<void> {
  const { schedules } = await findJob(options, id);
  const { timezone, on, off } = options;
  if (on && off) throw new CommandError("--on and --off: say one of them");
  if (options.schedule === undefined && schedules.length > 1 && (cron ?? timezone ?? on ?? off) !== undefined)
    throw new CommandError(
      `${id} has several schedules: name one with --schedule ${schedules.map((one) => one.id).join(" or ")}`,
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
    if (schedules.length === 0) writeErr(`${id} has no schedule. mesolite job schedule ${id} "30 2 * * *" gives it one\n`);
    return;
  }
  if (!before && cron === undefined)
    throw new CommandError(`${id} has no schedule ${name}: say when it runs, as in "30 2 * * *"`);
  const path = `/${encodeURIComponent(id)}/schedules`;
  const body = { ...before, id: name, ...changes };
  const saved = await askJobs<Schedule>(options, before ? `${path}/${name}` : path, { method: before ? "PUT" : "POST", body });
  await print(`${scheduleText(saved, Date.now())}\n`);
}
