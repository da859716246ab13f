import { constants } from "node:os";
import { posix } from "node:path";
import type { JobInput } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { fromMarathon, marathonAt, optional } from "../cluster/request.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { withPushedImages } from "../image/with-pushed-images.ts";
import { queueRequest } from "../job/jobs-api.ts";
import { note } from "../logs/note.ts";
import { CommandError, report } from "../report.ts";
import { cleanText, print, writeOut } from "../terminal/print.ts";
import { appOfRun, checkSupport } from "./app-of-run.ts";
import { followRun, throughFailover } from "./follow-run.ts";
import { withLocalFiles } from "./local-files.ts";
import { emptyNetworkNotes, projectHint } from "./network-notes.ts";
import { type JobOptions, oneOffJob } from "./one-off-job.ts";
import { noExitStatus } from "./run-result.ts";

interface RunOptions extends JobOptions, Addresses {
  readonly group?: string;
  readonly detach?: true;
}

const help = `
The command runs without a shell, and reads standard input only with -i. Ctrl-C stops the run.
The exit status is that of the command, 124 at the time limit, or 125 if the run fails for another reason.

A relative path in --fetch is uploaded from this computer; an absolute path is a file on the agent.
To download an output file, run "mesolite cp JOB:FILE .".

With --app, the command runs like "docker compose run": in a new container with the app's image, entrypoint, user,
environment, secrets, networks, files, named volumes and resources. It receives none of the app's traffic.

Without --network, an image in the group of a Compose project joins the project's networks.

--ranks sets MARATHON_JOB_RANK, MARATHON_JOB_SIZE and MARATHON_JOB_HOSTS in each task. It is not an MPI launcher:
the copies of an MPI program would run independently. For MPI, see "mesolite example mpi".

Examples:
  mesolite run -- hostname
  mesolite run --app /shop/web -- ./manage.py clearsessions
  mesolite run --app /shop/web -it -- sh
  mesolite run --fetch etl.py --fetch in.csv -- python3 etl.py in.csv
  mesolite run --image python:3 --cpus 4 --mem 8G --time-limit 2h -- python -c 'print(6 * 7)'
  mesolite run --group /shop --image postgres:17 -- pg_isready -h db
  mesolite run --ranks 4 -- sh -c 'echo $MARATHON_JOB_RANK of $MARATHON_JOB_SIZE'
`;

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

export function addRunCommand(program: Command): void {
  addAddresses(
    program
      .enablePositionalOptions()
      .command("run")
      .usage("[options] -- COMMAND...")
      .description("Run a command on the cluster, print its output, and exit with its status")
      .argument("[command...]", "the program and its arguments")
      .passThroughOptions()
      .option("--app <id>", "run with the image, environment, networks and volumes of this app")
      .option("--image <name>", "Docker image; the command is passed to its entry point, as with docker run")
      .option("--entrypoint <program>", "replace the entry point of the image")
      .option("-i, --interactive", "send standard input to the command")
      .option("-t, --tty", "run the command on a terminal")
      .option("--network <name>", "a network to join, such as backend, @team, /shop/default, bridge or host; repeatable", collect)
      .option("--cpus <number>", "CPUs per task; default: 1")
      .option("--mem <size>", "memory per task, in MiB or such as 4G; default: 128")
      .option("--gpus <number>", "GPUs per task")
      .option("--ranks <number>", "start this many copies together; each line of output starts with its rank")
      .option("--time-limit <time>", "stop the run after it has run for this long, such as 30m or 2h")
      .option("--priority <number>", "from -1000 to 1000; within a team, higher priorities start first")
      .option("-e, --env <name=value>", "set a variable, or pass on a local one by name; repeatable", collect)
      .option("--fetch <uri>", "put a file into the sandbox, such as ./etl.py or artifact:///data/in.tar; repeatable", collect)
      .option("--user <name>", "Unix user of the tasks")
      .option("--name <name>", "start of the job's name; default: the program's name")
      .option("--group <id>", "group of the job; default: the group of your team")
      .option("-d, --detach", "print the job's ID and exit, without waiting for the run")
      .addHelpText("after", help),
  ).action((args: string[], options: RunOptions, command: Command) =>
    report(() =>
      run(args, options, command).catch((error: unknown) => {
        throw error instanceof CommandError ? new CommandError(error.message, noExitStatus) : error;
      }),
    ),
  );
}

async function run(args: readonly string[], options: RunOptions, command: Command): Promise<void> {
  checkOptions(options);
  // A wrong address must fail here, because later requests are repeated until a leader responds.
  await fromMarathon(options.marathon, marathonAt(options.marathon).info());
  const app = options.app === undefined ? undefined : await appOfRun(options.app, options.marathon);
  const group = app === undefined ? (options.group ?? (await ownGroup(command))) : posix.dirname(app);
  const wanted = oneOffJob(args, group, { ...options, app });
  await checkSupport(wanted, options.marathon);
  const pinned = JSON.parse(await withPushedImages(JSON.stringify(wanted), options.marathon)) as JobInput;
  const job = await withLocalFiles(pinned, options.marathon);
  for (const text of await emptyNetworkNotes(job, options.marathon)) note(text);
  if (options.detach) {
    await submit(job, options);
    await print(`${job.id}\n`);
    return note(`submitted. See "mesolite queue", "mesolite logs ${job.id}" and "mesolite job ${job.id}"`);
  }
  const stop = stopSignal(job.id);
  await submit(job, options);
  const input = options.interactive && (options.tty ? "terminal" : "pipe");
  const { exitStatus, problem } = await queueRequest(followRun({ jobId: job.id, addresses: options, stop, input }));
  if (stop.aborted) process.exit(Number(stop.reason));
  if (problem !== undefined) note(`${job.id}: ${cleanText(problem)}`);
  const hint = exitStatus === 0 || exitStatus === noExitStatus ? undefined : await projectHint(job, options.marathon);
  if (hint !== undefined) note(hint);
  process.exitCode = exitStatus;
  if (input) writeOut("", () => process.exit()); // Do not wait for standard input to close.
}

/** @throws CommandError */
function checkOptions(options: RunOptions): void {
  const conflicts = [
    ["app", "image", "network", "group"],
    ["interactive", "detach", "ranks"],
  ] as const;
  for (const [option, ...others] of conflicts)
    for (const other of others)
      if (options[option] !== undefined && options[other] !== undefined)
        throw new CommandError(`--${option} cannot be combined with --${other}`);
  if (options.tty && options.interactive && !process.stdin.isTTY)
    throw new CommandError("-t requires standard input to be a terminal. Use -i without -t");
}

/** Returns the root group for an administrator, and on a cluster that has no users of its own. */
async function ownGroup(command: Command): Promise<string> {
  const { groups = [] } = (await optional(clusterClientOf(command).whoami())) ?? {};
  if (groups.length > 1) throw new CommandError(`You belong to several groups. Select one with --group ${groups.join(" or ")}`);
  return groups[0] ?? "/";
}

async function submit(job: JobInput, { marathon }: Addresses): Promise<void> {
  await queueRequest(
    throughFailover(() => marathonAt(marathon).jobs.submit(job)).catch((error: unknown) => {
      // An earlier attempt was stored, and only its response was lost.
      if (!(error instanceof ClientError && error.code === "alreadyExists")) throw error;
    }),
  );
}

/** The exit status that a shell reports for SIGPIPE, which Windows does not define. */
const brokenPipeStatus = 141;

/** Returns a signal that is aborted, with the exit status as its reason, when the user interrupts or the output is closed. */
function stopSignal(jobId: string): AbortSignal {
  const controller = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(signal, () => {
      const exitStatus = 128 + constants.signals[signal];
      if (!controller.signal.aborted) {
        note(`stopping ${jobId}. Press Ctrl-C again to exit without waiting`);
        return controller.abort(exitStatus);
      }
      // Programs such as timeout(1) and npx deliver one signal twice, so leave time for the request that stops the run.
      setTimeout(() => {
        note(`the run may still be active. To stop it, run "mesolite queue cancel ${jobId}"`);
        process.exit(exitStatus);
      }, 2_000).unref();
    });
  for (const stream of [process.stdout, process.stderr])
    stream.setMaxListeners(0).on("error", () => controller.abort(brokenPipeStatus));
  return controller.signal;
}
