import { setTimeout as sleep } from "node:timers/promises";
import type { SettingsChange, SettingsRequest } from "@mesolite/api";
import { ClientError, type ClusterClient } from "@mesolite/client";
import type { Command } from "commander";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { clusterRequest } from "../membership/cluster-request.ts";
import { CommandError } from "../report.ts";
import { readValue } from "../secret/read-value.ts";
import { cleanText, print, writeErr } from "../terminal/print.ts";
import { skipReasons, stateText } from "./show-settings.ts";

const pollIntervalMs = 500;
/** A master that has lost power must not hold up the progress for long. */
const pollTimeoutMs = 10_000;
/** A client that reaches only Marathon has no connection while a single master tries a value and rolls it back. */
const maxOutageMs = 420_000;
/** The master first creates the backup repository and its keys. */
const repositoryTimeoutMs = 240_000;
const seeHistory = '"mesolite config history" shows the progress';

export async function setSettings(command: Command): Promise<void> {
  const { args } = command;
  const words = args.length === 2 && !args[0]?.includes("=") ? [args.join("=")] : args;
  // The error does not quote the word, which may be a secret.
  if (!words.every((word) => word.includes("=")))
    throw new CommandError("Expected KEY VALUE, or several KEY=VALUE. Quote a value that contains spaces");
  const edits = words.map((word) => ({ key: word.slice(0, word.indexOf("=")), value: word.slice(word.indexOf("=") + 1) }));
  const [piped, ...others] = edits.filter(({ value }) => value === "-");
  if (others.length > 0) throw new CommandError("Only one value can be read from standard input");
  if (piped) piped.value = (await readValue(piped.key, undefined)).toString();
  if (piped?.value === "")
    throw new CommandError(`The input is empty. To remove the value, run "mesolite config unset ${piped.key}"`);
  await change(command, edits);
}

export function unsetSettings(command: Command): Promise<void> {
  return change(
    command,
    command.args.map((key) => ({ key })),
  );
}

async function change(command: Command, edits: SettingsRequest["edits"]): Promise<void> {
  const { machine, wait, json } = command.opts<{ machine?: string; wait: boolean; json?: true }>();
  const client = clusterClientOf(command, edits.some(({ key }) => key.startsWith("backup.")) ? repositoryTimeoutMs : undefined);
  const body = { edits: edits.map((edit) => ({ ...edit, machine })) };
  const started = await clusterRequest(client.call("POST /settings/changes", { body }));
  const result = wait ? await clusterRequest(follow(clusterClientOf(command, pollTimeoutMs), started)) : started;
  if (json) await print(`${JSON.stringify(result)}\n`);
  if (result.state === "rolledBack") throw new CommandError(cleanText(`The change was rolled back. ${result.error}`));
  if (json) return;
  if (result.state !== "applied") return print(`Started: ${result.summary}\n${seeHistory}.\n`);
  await print(`Applied: ${result.summary}\n`);
  for (const note of started.notes ?? []) writeErr(`${cleanText(note)}.\n`);
  for (const { machine: name, reason } of result.skipped)
    writeErr(
      `${name} ${skipReasons[reason]}. It applies the change when it ${reason === "missing" ? "returns" : "is upgraded"}.\n`,
    );
  if (machine !== undefined) return;
  const repository = edits.find(({ key }) => key === "backup.repository")?.value;
  if (repository) writeErr('Store the output of "mesolite backup --show-passphrase" outside the cluster. A rebuild needs it.\n');
  if (repository?.startsWith("/"))
    writeErr(
      `All machines must share ${repository}, for example over NFS. On a machine's own disk, the backups are lost with that machine.\n`,
    );
  const list = await client.call("GET /settings").catch(() => undefined);
  for (const { key, overrides } of list?.settings.filter((one) => edits.some((edit) => edit.key === one.key)) ?? [])
    for (const { machine: name } of overrides)
      writeErr(`${name} keeps its own value. To remove it, run "mesolite config unset ${key} --machine ${name}".\n`);
}

async function follow(client: ClusterClient, started: SettingsChange): Promise<SettingsChange> {
  let [current, shown, seenMs] = [started, "", performance.now()];
  while (current.state === "applying" || current.state === "rollingBack") {
    if (stateText(current) !== shown) writeErr(`${(shown = stateText(current))}\n`);
    await sleep(pollIntervalMs);
    const list = await client.call("GET /settings/changes").catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code === "unauthenticated" || error.code === "forbidden") throw error;
    });
    const latest = list?.changes.find(({ id }) => id === started.id);
    if (latest) [current, seenMs] = [latest, performance.now()];
    else if (performance.now() - seenMs > maxOutageMs)
      throw new CommandError(`No master reports the change, which may still continue. ${seeHistory}`);
  }
  return current;
}
