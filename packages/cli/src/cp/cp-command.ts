import { existsSync } from "node:fs";
import { posix } from "node:path";
import { Readable } from "node:stream";
import { containerFilesDirectory, deletedText } from "@mesolite/base";
import { copiedName, fileErrorText, isDrivePath, readTar } from "@mesolite/net/archive";
import { machineName } from "@mesolite/client";
import type { Command } from "commander";
import { failOnFile } from "../artifact/artifacts-api.ts";
import { addAddresses } from "../cluster/addresses.ts";
import { required } from "../cluster/request.ts";
import { shortId, type Task } from "../cluster/task.ts";
import { logFile, LogProblem } from "../logs/log-file.ts";
import { rankOf } from "../logs/logs-command.ts";
import { type LogsOptions, selectTasks } from "../logs/logs.ts";
import { note } from "../logs/note.ts";
import { CommandError, report } from "../report.ts";
import { serviceId } from "../service-id.ts";
import { cleanText, print } from "../terminal/print.ts";
import { saveDownload } from "../terminal/save-download.ts";
import { copyFromContainer, type CopyOptions, copyToContainer, saveEntries } from "./copy-container.ts";
import { copyOutputs } from "./copy-outputs.ts";

type CpOptions = LogsOptions & CopyOptions & { readonly run?: string };

export function addCpCommand(program: Command): void {
  addAddresses(
    program
      .command("cp")
      .description("Copy a file or directory to or from a task")
      .argument(
        "<source>",
        "NAME:PATH, where NAME is an app, job or task; a local path; or - for a tar archive on standard input",
      )
      .argument("[destination]", "a local path, - for standard output, or NAME:PATH", ".")
      .option("-a, --archive", "keep the numeric owner and group of each file")
      .option("--run <id>", "download the outputs of this run of a job, instead of the newest")
      .option("--rank <rank>", "copy to or from this rank of a parallel job", rankOf),
  )
    .addHelpText(
      "after",
      `
An absolute PATH is in the container, and a relative PATH is in its sandbox. After a task has ended, you can still download a file of
its sandbox, and what a Compose service wrote outside its volumes. Everything else needs a running task and the permission of
"mesolite exec", but no program in the image.
The outputs of a finished job ("mesolite run --output") come from the artifact store, with the files of all ranks together.

Examples
  mesolite cp /shop/web:/etc/nginx .
  mesolite cp dump.sql /shop/db:/tmp/
  mesolite cp data.report:out.csv -`,
    )
    .action((source: string, destination: string, options: CpOptions) => report(() => copy(source, destination, options)));
}

async function copy(source: string, destination: string, options: CpOptions): Promise<void> {
  const [from, to] = [source, destination].map(remotePath);
  if (to && (!from || existsSync(source)))
    return copyToContainer(source, requireRunning(await oneTask(to.name, options)), to.path, options);
  if (!from) throw new CommandError("Either the source or the destination must be NAME:PATH, such as /shop/web:/etc/hosts");
  if (await copyOutputs(from.name, from.path, destination, options)) return;
  if (options.run !== undefined) throw new CommandError(`Run ${options.run} of ${from.name} has no stored output ${from.path}`);
  const task = await oneTask(from.name, options);
  if (from.path.startsWith("/") && !isRunning(task)) return copyLeftFiles(task, from.path, destination, options);
  if (!from.path.startsWith("/") && !options.archive) {
    try {
      return await copyFromSandbox(task, from.path, destination, options);
    } catch (error) {
      if (!(error instanceof LogProblem)) throw error;
      // The sandbox endpoints serve only single files, but need neither the permission of exec nor a route to the agent.
      if (task.state !== "running") throw new CommandError(`Cannot download ${source}: ${error.message}`);
    }
  }
  return copyFromContainer(requireRunning(task), from.path, destination, options);
}

/** A local path that contains a colon can be written with a leading `./`. */
function remotePath(text: string): { readonly name: string; readonly path: string } | undefined {
  const [, name, path] = /^(?!\.\.?\/)([^:]+):(.*)$/s.exec(text) ?? [];
  return name === undefined || isDrivePath(text) ? undefined : { name, path: path || "." };
}

async function oneTask(name: string, options: LogsOptions): Promise<Task> {
  const { tasks, target, all } = await selectTasks(await serviceId(name, options.marathon), options);
  if (new Set(tasks.filter(target.includes).flatMap(({ rank }) => rank ?? [])).size > 1)
    throw new CommandError(`${name} has several ranks. Select one with --rank`);
  const [task] = all;
  if (!task || all.length > 1)
    throw new CommandError(`${name} has ${all.length} active tasks. Specify one of those that "mesolite ps ${name}" lists`);
  return task;
}

function isRunning({ state }: Task): boolean {
  return state === "running" || state === "killing";
}

function requireRunning(task: Task): Task {
  if (isRunning(task)) return task;
  throw new CommandError(notRunningText(task));
}

function notRunningText(task: Task): string {
  return `${shortId(task)} is not running: its state is ${task.state}. Only files in its sandbox can be downloaded, by their relative paths`;
}

/** Downloads what the container of an ended task had written outside its volumes. */
async function copyLeftFiles(task: Task, path: string, destination: string, options: CpOptions): Promise<void> {
  const file = logFile(task, `${containerFilesDirectory}${posix.normalize(path)}`, options);
  try {
    const { isMissing, isArchive, chunks } = await file.download("archive");
    if (isMissing) throw new CommandError(`${notRunningText(task)}, and it has left no ${path}`);
    if (!isArchive) return await saveFile(chunks, destination, path);
    const saved = await saveEntries(readTar(Readable.from(chunks)), destination, copiedName(path), options.archive === true);
    if (saved !== undefined) await print(`Downloaded ${saved}\n`);
  } catch (error) {
    throw error instanceof CommandError ? error : new CommandError(`Cannot download ${path}: ${cleanText(fileErrorText(error))}`);
  }
}

async function saveFile(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  destination: string,
  path: string,
): Promise<void> {
  await required(saveDownload(chunks, destination, posix.basename(path)), ({ message }) => message).catch(failOnFile);
}

/** @throws LogProblem */
async function copyFromSandbox(task: Task, given: string, destination: string, options: LogsOptions): Promise<void> {
  const path = posix.normalize(given);
  if (/^\.\.(\/|$)/.test(path)) throw new CommandError(`${given} is outside the sandbox. Use an absolute path`);
  const { isMissing, start, chunks } = await logFile(task, path, options).download();
  if (isMissing)
    throw new CommandError(
      `${path} was not found in the sandbox of ${shortId(task)} on ${machineName(task.host)}, or the sandbox is no longer available`,
    );
  if (start > 0) note(deletedText(start, path));
  await saveFile(chunks, destination, path);
}
