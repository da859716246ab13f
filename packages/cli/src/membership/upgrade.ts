/** Runs `mesolite cluster upgrade`. The servers do the work, so the command only uploads, starts and watches. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { maxPackageBytes, maxUpgradePackages, type Upgrade, type UpgradePlan } from "@mesolite/api";
import { errorMessage, spanText } from "@mesolite/base";
import { type ClusterClient, type Transport } from "@mesolite/client";
import { checkVersions, upgradeText } from "@mesolite/membership";
import { openUrl } from "@mesolite/net";
import type { Command } from "commander";
import type { Addresses } from "../cluster/addresses.ts";
import { required } from "../cluster/request.ts";
import { transferTimeoutMs } from "../cluster/upload.ts";
import { clusterClientOf } from "../contexts/cluster-client.ts";
import { CommandError } from "../report.ts";
import { columns } from "../terminal/columns.ts";
import { type ConfirmOptions, requireConfirmation } from "../terminal/confirm.ts";
import { typedDurationMs } from "../terminal/parse-duration.ts";
import { cleanText, writeErr, writeOut } from "../terminal/print.ts";
import { closingPortsNotice } from "./closing-ports.ts";
import { clusterRequest, unlessTransient } from "./cluster-request.ts";

export interface UpgradeOptions extends ConfirmOptions, Addresses {
  readonly dryRun?: true;
  readonly allowDowngrade?: true;
  readonly skip?: readonly string[];
  readonly timeout?: string;
  readonly rollback?: true;
  readonly cancel?: true;
}

const pollIntervalMs = 1_000;
/** A master may first have to copy and inspect the packages. */
const planTimeoutMs = 300_000;
const unchanged = "Nothing was changed.";

export async function upgradeCluster(files: readonly string[], options: UpgradeOptions, command: Command): Promise<void> {
  const { rollback, cancel, dryRun, skip, allowDowngrade } = options;
  if ([files.length > 0, rollback, cancel].filter(Boolean).length > 1)
    throw new CommandError("Give only one of FILE, --rollback and --cancel");
  const isStarting = files.length > 0 || rollback;
  if (!isStarting && (dryRun ?? options.timeout ?? skip ?? allowDowngrade ?? (options.yes && !cancel)))
    throw new CommandError("These options need FILE or --rollback");
  if (files.length > maxUpgradePackages)
    throw new CommandError(`Give at most ${maxUpgradePackages} packages, all of one version`);
  const timeoutSeconds = options.timeout === undefined ? undefined : parseTimeoutSeconds(options.timeout);
  const hashed = await Promise.all(files.map(hashFile));
  const client = clusterClientOf(command);
  await clusterRequest(client.whoami());
  if (files.length > 0) {
    const supported = checkVersions((await clusterRequest(client.status())).machines);
    if (!supported.ok) throw new CommandError(`${cleanText(supported.error.message)}\n${unchanged}`);
  }
  const { upgrade: last } = await clusterRequest(client.call("GET /upgrade"));
  if (cancel) return follow(client, await clusterRequest(client.call("DELETE /upgrade")), "cancelled");
  if (!isStarting) {
    if (!last) throw new CommandError('The cluster has had no upgrade. Start one with "mesolite cluster upgrade FILE"');
    return follow(client, last);
  }
  for (const file of hashed) await upload(command, file);
  const body = {
    packages: hashed.map(({ sha256 }) => sha256),
    isRollback: rollback,
    allowsDowngrade: allowDowngrade,
    skip,
    timeoutSeconds,
  };
  const send = (isDryRun: boolean): Promise<UpgradePlan> =>
    required(
      clusterClientOf(command, planTimeoutMs).call("POST /upgrade", { body, query: { dryRun: isDryRun }, isReadOnly: isDryRun }),
      ({ message }) => [...message.split("\n").map(cleanText), ...(isDryRun ? [unchanged] : [])].join("\n"),
    );
  const plan = await send(true);
  if (plan.upgrade) return dryRun ? writeOut(`${cleanText(upgradeText(plan.upgrade))}\n`) : follow(client, plan.upgrade);
  writeOut(planText(plan, options));
  const machines = plan.steps.map(({ machine }) => machine);
  if (!rollback && !allowDowngrade) writeOut(await closingPortsNotice(client, options.marathon, machines));
  // A request without steps still replaces a failure, and so ends its warning.
  if (dryRun || (plan.steps.length === 0 && last?.state !== "failed")) return;
  if (plan.steps.length > 0)
    await requireConfirmation(`${rollback ? "Roll back" : "Upgrade"} these machines?`, unchanged, options);
  const { upgrade, steps } = await send(false);
  if (upgrade && plan.steps.length + steps.length > 0) await follow(client, upgrade);
}

function parseTimeoutSeconds(text: string): number {
  const parsed = typedDurationMs(text);
  if (!parsed.ok) throw new CommandError(`--timeout: ${parsed.error}`);
  if (parsed.value < 30_000 || parsed.value > 7_200_000) throw new CommandError("--timeout must be from 30secs to 2hrs");
  return Math.round(parsed.value / 1_000);
}

interface HashedFile {
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
}

async function hashFile(path: string): Promise<HashedFile> {
  try {
    const stats = await stat(path);
    if (!stats.isFile() || stats.size > maxPackageBytes) throw new Error("a package is a file of at most 512 MiB");
    const hash = createHash("sha256");
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
    return { path, bytes: stats.size, sha256: hash.digest("hex") };
  } catch (error) {
    throw new CommandError(`Cannot use ${path}: ${errorMessage(error)}`);
  }
}

async function upload(command: Command, { path, bytes, sha256 }: HashedFile): Promise<void> {
  writeErr(`Uploading ${path} (${(bytes / 2 ** 20).toFixed(1)} MiB, SHA-256 ${sha256})\n`);
  const transport: Transport = async ({ url, method, headers, signal }) => {
    const options = { method, headers, signal, body: createReadStream(path), silenceMs: planTimeoutMs, maxRedirects: 0 };
    const response = await openUrl(url, options);
    return { status: response.statusCode ?? 0, headers: {}, body: response.on("error", () => {}) };
  };
  const headers = { "Content-Type": "application/octet-stream", "Content-Length": String(bytes) };
  // The transport supplies the body. An upload can be repeated on another master.
  const request = { params: { sha256 }, body: "", headers, isReadOnly: true };
  await required(
    clusterClientOf(command, transferTimeoutMs, transport).call("POST /upgrade/packages/{sha256}", request),
    ({ message }) => `${path}: ${cleanText(message)}`,
  );
}

function planText({ version, steps, notes }: UpgradePlan, { rollback }: UpgradeOptions): string {
  const lines = (texts: readonly string[]): string => texts.map((text) => `${cleanText(text)}.\n`).join("");
  if (steps.length === 0)
    return lines([`No machine needs ${rollback ? "a rollback from" : "an upgrade to"} ${version}`, ...notes]);
  const rows = steps.map(({ machine, kind, from, to }) => [machine, kind, from, to].map(cleanText));
  const effect =
    "The daemons restart on one machine at a time. Tasks keep running, but that machine's proxy closes its connections";
  return `${columns([["MACHINE", "PACKAGE", "FROM", "TO"], ...rows])}\n${lines([effect, ...notes])}`;
}

/** @throws CommandError unless the upgrade finishes, or ends in the state `accepted` */
async function follow(client: ClusterClient, first: Upgrade, accepted?: Upgrade["state"]): Promise<void> {
  const isActive = ({ state }: Upgrade): boolean => state === "running" || state === "cancelling";
  if (isActive(first))
    writeErr('The cluster continues if you disconnect. "mesolite cluster upgrade" shows the progress again.\n');
  let [upgrade, shown] = [first, ""];
  for (; isActive(upgrade); upgrade = await poll(client, upgrade)) {
    const { machine = shown, done, remaining, isRollback } = upgrade;
    const position = `${done.length + 1} of ${done.length + remaining.length}`;
    if (machine !== shown) writeOut(`${isRollback ? "Rolling back" : "Upgrading"} ${cleanText(machine)} (${position})\n`);
    shown = machine;
  }
  const text = cleanText(upgradeText(upgrade));
  if (upgrade.state !== "finished" && upgrade.state !== accepted) throw new CommandError(text);
  writeOut(`${text}\n`);
}

async function poll(client: ClusterClient, { id, timeoutMs }: Upgrade): Promise<Upgrade> {
  // The only master of a cluster is silent while it tries a version that hangs, and reverts it.
  const maxSilenceMs = 2 * timeoutMs + 240_000;
  for (const deadlineMs = performance.now() + maxSilenceMs; performance.now() < deadlineMs;) {
    await sleep(pollIntervalMs);
    const response = await clusterRequest(client.call("GET /upgrade").catch(unlessTransient));
    if (response?.upgrade?.id === id) return response.upgrade;
    if (response) throw new CommandError('Another upgrade or a restore has replaced this one. See "mesolite cluster status"');
  }
  throw new CommandError(`No master with a quorum has responded for ${spanText(maxSilenceMs)}. See "mesolite cluster status"`);
}
