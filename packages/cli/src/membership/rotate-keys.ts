/** Runs `mesolite cluster rotate-keys`. The masters do the work, so the command only starts and watches. */
import { setTimeout as sleep } from "node:timers/promises";
import type { KeyRotation } from "@mesolite/api";
import { ClusterClient } from "@mesolite/client";
import { nodeTransport } from "@mesolite/client/node";
import { rootPrincipal, rotationStepText } from "@mesolite/membership";
import type { Command } from "commander";
import { targetOf } from "../cluster/addresses.ts";
import { splitLogin } from "../cluster/credentials.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { selectContextOrNone } from "../contexts/select-context.ts";
import { CommandError } from "../report.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { cleanText, writeErr, writeOut } from "../terminal/print.ts";
import { clusterRequest, unlessTransient } from "./cluster-request.ts";

export interface RotateKeysOptions extends ConfirmOptions {
  readonly dryRun?: true;
  readonly status?: true;
  readonly ignoreFrameworks?: true;
}

const pollIntervalMs = 1_000;
/** The plan waits for the machines that are down. */
const planTimeoutMs = 45_000;
const maxSilenceMs = 180_000;

export async function rotateKeys(options: RotateKeysOptions, command: Command): Promise<void> {
  const { dryRun, status, ignoreFrameworks } = options;
  if (status && (dryRun ?? ignoreFrameworks)) throw new CommandError("--status cannot be combined with other options");
  const client = clusterClientOf(command, planTimeoutMs);
  const { rotation: last } = await clusterRequest(client.call("GET /key-rotation"));
  if (status) return last ? follow(command, last) : writeOut("The keys have never been rotated.\n");
  const send = (isDryRun: boolean) =>
    clusterRequest(client.call("POST /key-rotation", { query: { dryRun: isDryRun, ignoreFrameworks }, isReadOnly: isDryRun }));
  const { notes, rotation: running } = await send(true);
  if (running) writeOut(`${cleanText(running.by)} has already started a rotation.\n`);
  else if (last?.finishedAtMs) writeOut(`The last rotation finished at ${timeText(last.finishedAtMs)}.\n`);
  writeOut(notes.map((note) => `${cleanText(note)}.\n`).join(""));
  if (dryRun) return;
  if (!running)
    await requireConfirmation("Replace the CA, the secrets key and the internal passwords?", "Nothing was changed.", options);
  const rotation = running && !ignoreFrameworks ? running : (await send(false)).rotation;
  if (rotation) await follow(command, rotation);
}

function timeText(atMs: number): string {
  return new Date(atMs).toISOString().replace(/\.\d+/, "");
}

async function follow(command: Command, first: KeyRotation): Promise<void> {
  if (first.step !== "finished")
    writeErr('The cluster continues if you disconnect. "mesolite cluster rotate-keys --status" shows the progress again.\n');
  let [rotation, shown]: [KeyRotation, KeyRotation?] = [first];
  for (; rotation.step !== "finished"; [shown, rotation] = [rotation, await poll(command)]) {
    const { step, waitsFor, frameworks } = rotation;
    if (step !== shown?.step) writeOut(`${rotationStepText(rotation)}\n`);
    if (frameworks) throw new CommandError(cleanText(`The rotation is paused for ${frameworks.join(", ")}. ${waitsFor}`));
    if (waitsFor !== undefined && waitsFor !== shown?.waitsFor) writeOut(`  Waiting: ${cleanText(waitsFor)}\n`);
  }
  const { finishedAtMs = 0, caSha256, skipped } = rotation;
  const lines = [
    `Rotated the keys at ${timeText(finishedAtMs)}.${caSha256 ? ` The CA now has the hash sha256:${caSha256}` : ""}`,
    ...(skipped.length > 0 ? [`These machines were down, and get their keys when they return: ${skipped.join(", ")}`] : []),
    "New backups have a new recovery passphrase. Store it, and take a backup:",
    "  mesolite backup --show-passphrase",
    "  mesolite backup FILE",
    "Give CI jobs the new --ca-hash. If the old keys have leaked, also replace the values of your secrets, and the backup repository.",
  ];
  writeOut(lines.map((line) => `${line.replace(/\S.*/s, (text) => cleanText(text))}\n`).join(""));
}

async function poll(command: Command): Promise<KeyRotation> {
  for (const deadlineMs = performance.now() + maxSilenceMs; performance.now() < deadlineMs;) {
    await sleep(pollIntervalMs);
    const response = await clusterRequest(currentClient(command).call("GET /key-rotation").catch(unlessTransient));
    if (response?.rotation) return response.rotation;
  }
  throw new CommandError('No master with a quorum responds. The rotation continues when one does. See "mesolite cluster status"');
}

/** The password of root on a master machine is among those that change. */
function currentClient(command: Command): ClusterClient {
  const { login } = splitLogin(targetOf(command).clusterApi);
  const selected = login?.principal.startsWith(rootPrincipal("")) ? selectContextOrNone(command.opts(), true) : undefined;
  const { cluster, principal, secret } = selected?.context ?? {};
  if (!cluster || !principal || !secret || principal !== login?.principal) return clusterClientOf(command);
  return new ClusterClient({ url: cluster, credential: { principal, secret }, transport: nodeTransport });
}
