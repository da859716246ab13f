import { constants } from "node:os";
import { posix } from "node:path";
import { type JobInput, outputRetentionDays } from "@mesolite/api";
import { teamNetworkName } from "@mesolite/base";
import { ClientError } from "@mesolite/client";
import type { Command } from "commander";
import { type Addresses, addAddresses } from "../cluster/addresses.ts";
import { fromMarathon, marathonAt, optional } from "../cluster/request.ts";
import { checkedInfo } from "../cluster/version-check.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { withPushedImages } from "../image/with-pushed-images.ts";
import { queueRequest } from "../job/jobs-api.ts";
import { note } from "../logs/note.ts";
import { CommandError, report } from "../report.ts";
import { cleanText, print, writeOut } from "../terminal/print.ts";
import { appOfRun } from "./app-of-run.ts";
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
--upload leaves out what .gitignore, .dockerignore and .mesoliteignore list. Each --output is kept for ${outputRetentionDays} days,
and a retry starts with it. To download it, run "mesolite cp JOB:PATH .".

--secret VARIABLE=NAME passes a stored secret in a variable, and --secret ./FILE=NAME in a file; repeatable.
With --principal, the first --secret is the password.

With --app, the command runs like "docker compose run": in a new container with the app's image, entrypoint, user,
environment, secrets, networks, files, named volumes and resources. It receives none of the app's traffic.

Without --network, an image in the group of a Compose project joins the project's networks.

--array and --ranks set MARATHON_JOB_RANK and MARATHON_JOB_SIZE in each task. --ranks also sets the variables that
torchrun reads, and with --upload joins your team's network. For MPI, see "mesolite example mpi".

Examples:
  mesolite run -- hostname
  mesolite run --app /shop/web -- ./manage.py clearsessions
  mesolite run --app /shop/web -it -- sh
  mesolite run --fetch etl.py --fetch in.csv -- python3 etl.py in.csv
  mesolite run --image python:3 --cpus 4 --mem 8G --time-limit 2h -- python -c 'print(6 * 7)'
  mesolite run --group /shop --image postgres:17 -- pg_isready -h db
  mesolite run --array 200 --retries 2 --upload . -- ./convert.sh
  mesolite run --image torch:2 --mem 8G --ranks 2 --upload . --output model --detach -- torchrun train.py
`;

const collect = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

export function addRunCommand(program: Command): void {
  const typedSecrets: string[] = [];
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
      .option("--gpu-model <name>", "a part of the GPUs' product name, such as A100")
      .option("--constraint <rule>", "limit the machines, as with rack:IS:b or machine:UNLIKE:small.*; repeatable", collect)
      .option("--ranks <number>", "start this many copies together; each line of output starts with its rank")
      .option("--ranks-per-machine <number>", "the maximum number of copies on one machine")
      .option("--array <number>", "run this many independent copies, and print a summary instead of their output")
      .option("--max-concurrent <number>", "the maximum number of copies of an array that run at the same time")
      .option("--retries <number>", "retry a failed task this many times")
      .option("--framework", "let the command register a framework, such as Spark, that ends with the run")
      .option("--grace <time>", "time between SIGTERM and SIGKILL, for saving a checkpoint; default: 30s")
      .option("--time-limit <time>", "stop the run after it has run for this long, such as 30m or 2h")
      .option("--priority <number>", "from -1000 to 1000; within a team, higher priorities start first")
      .option("-e, --env <name=value>", "set a variable, or pass on a local one by name; repeatable", collect)
      .option("--fetch <uri>", "put a file into the sandbox, such as ./etl.py or artifact:///data/in.tar; repeatable", collect)
      .option("--upload <directory>", "upload a local directory, which becomes the working directory")
      .option("--output <path>", "keep this file or directory of the sandbox, also after a failure; repeatable", collect)
      .option(
        "-v, --volume <source:path>",
        "mount a named volume of the group, or a path of the machine; add :ro for read-only; repeatable",
        collect,
      )
      .option("-w, --workdir <path>", "working directory; a relative path is in the sandbox")
      .option("--user <name>", "Unix user of the tasks")
      .option("--name <name>", "start of the job's name; default: the program's name")
      .option("--group <id>", "group of the job; default: the group of your team")
      .option("-d, --detach", "print the job's ID and exit, without waiting for the run")
      .on("option:secret", (value: string) => void typedSecrets.push(value))
      .hook("preAction", (command) => separatePassword(command, typedSecrets))
      .addHelpText("after", help),
  ).action((args: string[], options: RunOptions, command: Command) =>
    report(() =>
      run(args, options, command).catch((error: unknown) => {
        throw error instanceof CommandError ? new CommandError(error.message, noExitStatus) : error;
      }),
    ),
  );
}

/** `--secret` names stored secrets, and is also the password that belongs to `--principal`, as in every command. */
function separatePassword(command: Command, typed: readonly string[]): void {
  const principalSource = command.getOptionValueSource("principal");
  const inherited = process.env["MESOLITE_SECRET"];
  const needsPassword = principalSource === "cli" || (principalSource === "env" && inherited === undefined);
  const plain = principalSource && typed.findLast((value) => !/^[^=]+=[^=]+$/.test(value));
  const password = plain ?? (needsPassword ? typed[0] : undefined);
  command.setOptionValueWithSource("secret", password ?? inherited, password === undefined ? "env" : "cli");
  command.setOptionValue(
    "storedSecrets",
    typed.filter((value) => (value !== password && value.includes("=")) || !principalSource),
  );
}

async function run(args: readonly string[], options: RunOptions, command: Command): Promise<void> {
  checkOptions(options);
  // A wrong address must fail here, because later requests are repeated until a leader responds.
  const { frameworkId } = await fromMarathon(options.marathon, checkedInfo(options.marathon));
  const app = options.app === undefined ? undefined : await appOfRun(options.app, options.marathon);
  const group = app === undefined ? (options.group ?? (await ownGroup(command))) : posix.dirname(app);
  const network = options.network ?? (await gangNetwork(options, group));
  const wanted = oneOffJob(args, group, { ...options, app, network });
  const pinned = JSON.parse(await withPushedImages(JSON.stringify(wanted), options.marathon)) as JobInput;
  const job = await withLocalFiles(pinned, options.marathon, options.upload);
  const hasOwnPeers = job.gang ?? job.run.framework;
  for (const text of hasOwnPeers ? [] : await emptyNetworkNotes(job, options.marathon)) note(text);
  if (options.detach) {
    await submit(job, options);
    await print(`${job.id}\n`);
    note(`submitted. See "mesolite queue", "mesolite logs ${job.id}" and "mesolite job ${job.id}"`);
    return noteOutputs(job);
  }
  const stop = stopSignal(job.id);
  await submit(job, options);
  const input = options.interactive && (options.tty ? "terminal" : "pipe");
  const { exitStatus, problem } = await queueRequest(
    followRun({ jobId: job.id, knownFrameworkId: frameworkId ?? "", addresses: options, stop, input }),
  );
  if (stop.aborted) process.exit(Number(stop.reason));
  if (problem !== undefined) note(`${job.id}: ${cleanText(problem)}`);
  const hint = exitStatus === 0 || exitStatus === noExitStatus ? undefined : await projectHint(job, options.marathon);
  if (hint !== undefined) note(hint);
  if (exitStatus !== noExitStatus) noteOutputs(job);
  process.exitCode = exitStatus;
  if (input) writeOut("", () => process.exit()); // Do not wait for standard input to close.
}

function noteOutputs({ id, run: { outputs: [first] = [] } }: JobInput): void {
  if (first !== undefined)
    note(`outputs are kept for ${outputRetentionDays} days. Download them with "mesolite cp ${id}:${first} ."`);
}

/** @throws CommandError */
function checkOptions(options: RunOptions): void {
  const conflicts = [
    ["app", "image", "network", "group", "volume"],
    ["array", "ranks", "interactive", "framework"],
    ["interactive", "detach", "ranks"],
  ] as const;
  for (const [option, ...others] of conflicts)
    for (const other of others)
      if (options[option] !== undefined && options[other] !== undefined)
        throw new CommandError(`--${option} cannot be combined with --${other}`);
  if (options.maxConcurrent !== undefined && options.array === undefined)
    throw new CommandError("--max-concurrent needs --array");
  if (options.tty && options.interactive && !process.stdin.isTTY)
    throw new CommandError("-t requires standard input to be a terminal. Use -i without -t");
}

/**
 * The members of a gang choose their own ports, which a firewall closes on the host network. Without `--upload`, the command may
 * depend on that network.
 */
async function gangNetwork({ ranks, upload, app, marathon }: RunOptions, group: string): Promise<string[] | undefined> {
  if (ranks === undefined || upload === undefined || app !== undefined) return undefined;
  const list = await optional(marathonAt(marathon).networks.list());
  return list?.range === undefined ? undefined : [group.includes("/", 1) ? "default" : teamNetworkName];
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
