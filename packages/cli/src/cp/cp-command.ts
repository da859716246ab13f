import { posix } from "node:path";
import { deletedText } from "@mesolite/base";
import type { Command } from "commander";
import { failOnFile } from "../artifact/artifacts-api.ts";
import { addAddresses } from "../cluster/addresses.ts";
import { required } from "../cluster/request.ts";
import { shortId } from "../cluster/task.ts";
import { logFile, LogProblem } from "../logs/log-file.ts";
import { rankOf } from "../logs/logs-command.ts";
import { type LogsOptions, selectTasks } from "../logs/logs.ts";
import { note } from "../logs/note.ts";
import { CommandError, report } from "../report.ts";
import { exitOnBrokenPipe } from "../terminal/print.ts";
import { saveDownload } from "../terminal/save-download.ts";

export function addCpCommand(program: Command): void {
  addAddresses(
    program
      .command("cp")
      .description("Download a file from the sandbox of a running or finished task")
      .argument("<source>", "NAME:FILE, where NAME is an app, job or task, and FILE is relative to its sandbox")
      .argument("[destination]", "a local file or directory, or - for standard output", ".")
      .option("--rank <rank>", "download from this rank of a parallel job", rankOf),
  ).action((source: string, destination: string, options: LogsOptions) => {
    exitOnBrokenPipe();
    return report(() => copy(source, destination, options));
  });
}

async function copy(source: string, destination: string, options: LogsOptions): Promise<void> {
  const [, name, given = ""] = /^([^:]+):(.+)$/s.exec(source) ?? [];
  if (name === undefined) throw new CommandError('The source must be NAME:FILE. To upload a file, use "mesolite artifact put"');
  const path = posix.normalize(given);
  if (/^(\.\.)?(\/|$)/.test(path)) throw new CommandError(`${given} must be a relative path inside the sandbox`);
  const { tasks, target, all } = await selectTasks(name, options);
  if (new Set(tasks.filter(target.includes).flatMap(({ rank }) => rank ?? [])).size > 1)
    throw new CommandError(`${name} has several ranks. Select one with --rank`);
  const [task] = all;
  if (!task || all.length > 1)
    throw new CommandError(`${name} has ${all.length} active tasks. Specify one of those that "mesolite ps ${name}" lists`);
  const { isMissing, start, chunks } = await logFile(task, path, options)
    .download()
    .catch((error: unknown) => {
      throw error instanceof LogProblem ? new CommandError(`Cannot download ${source}: ${error.message}`) : error;
    });
  if (isMissing)
    throw new CommandError(
      `${path} was not found in the sandbox of ${shortId(task)} on ${task.host}, or the sandbox is no longer available`,
    );
  if (start > 0) note(deletedText(start, path));
  await required(saveDownload(chunks, destination, posix.basename(path)), ({ message }) => message).catch(failOnFile);
}
