/** Runs `init`, `join` and `member`. */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
// oxlint-disable-next-line no-restricted-imports -- It reads what the user types at a prompt.
import { createInterface } from "node:readline/promises";
import { services } from "@mesolite/cluster/services";
import {
  summarizeArchive,
  type Layout,
  layoutOf,
  readMachineConfig,
  seedFromBackup,
  seedFromRepository,
  repairFromSpareCopies,
  Systemd,
} from "@mesolite/member-server";
import {
  type BackupFile,
  requireNoPendingAdoption,
  type SetupRequest,
  setUpMachine,
  startMemberUnit,
  waitUntilServing,
} from "@mesolite/machine-setup";
import { passphraseFor, repositoryPassphrase } from "../backup/passphrase.ts";
import { readArchive } from "../backup/read-archive.ts";
import { machineDirOf } from "../contexts/machine-context.ts";
import { CommandError } from "../report.ts";
import { settingFiles } from "../settings/daemon-settings.ts";
import { requireConfirmation } from "../terminal/confirm.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { type AdoptOptions, adoptOrUndo, checkAdoptOptions } from "./adopt.ts";
import { announce, readyLine } from "./announce.ts";
import { asCommandError } from "./as-command-error.ts";
import { droppedFlagsText, machineFlags } from "./machine-flags.ts";
import { runMember } from "./run-member.ts";
import { loadProxyFile } from "./load-proxy-file.ts";

export interface SetupOptions extends AdoptOptions {
  readonly foreground?: true;
  readonly dir?: string;
  readonly ip?: string;
  readonly publicAddress?: string;
  readonly name?: string;
  readonly installZookeeper?: true;
  readonly installPackages?: true;
  /** The words after `--`. Undefined if the command line has no `--`. */
  readonly daemonFlags: readonly string[] | undefined;
}

export interface InitOptions extends SetupOptions {
  readonly clusterName?: string;
  readonly networkRange?: string;
  readonly zk?: string;
  readonly restore?: string;
  readonly passphraseFile?: string;
}

export interface JoinOptions extends SetupOptions {
  readonly externalZk?: true;
  readonly recover?: true;
}

/** A machine usually serves within 20 seconds. The limit leaves room for a very slow one. */
const startTimeoutMs = 10 * 60_000;

const unchanged = "Nothing was changed.";

const report = (line: string): void => writeErr(`${line}\n`);

export function init(options: InitOptions): Promise<void> {
  const { clusterName, networkRange, zk, restore: file } = options;
  const backup = file === undefined ? undefined : (backupRepository(file, options) ?? backupFile(file, options));
  return setUp({ command: "init", clusterName, networkRange, zk, backup }, options);
}

export async function join(typed: string | undefined, options: JoinOptions): Promise<void> {
  const token = typed === "-" ? await firstLineOfInput() : typed;
  return setUp({ command: "join", token, hasExternalZooKeeper: options.externalZk === true, recover: options.recover }, options);
}

export async function member({ dir }: Pick<SetupOptions, "dir">): Promise<void> {
  const layout = layoutOf(machineDirOf(dir));
  await repairFromSpareCopies(layout);
  const config = await readMachineConfig(layout);
  if (!config) throw new CommandError(`${layout.dir} is not set up. Run "mesolite init" or "mesolite join", or set --dir`);
  await requireNoPendingAdoption(layout);
  loadProxyFile(report);
  await runMember(layout, async () => writeOut(readyLine(config, await waitUntilServing({ layout, config, report }))));
}

async function setUp(goal: SetupRequest["goal"], options: SetupOptions): Promise<void> {
  const { name, ip, publicAddress, daemonFlags } = options;
  checkAdoptOptions(options);
  loadProxyFile(report);
  // Tasks that run as other users must be able to reach their sandboxes. Files with secrets have their own modes.
  process.umask(0o022);
  const layout = layoutOf(machineDirOf(options.dir));
  const systemd = new Systemd();
  const supervisor = options.foreground ? "foreground" : "systemd";
  const flags = daemonFlags && machineFlags(goal.command, daemonFlags);
  const mayInstall = async (missing: string): Promise<boolean> =>
    options.installPackages ?? options.installZookeeper ?? confirmInstallation(missing);
  const confirmDroppedFlags = (dropped: readonly string[]): Promise<void> => {
    report(droppedFlagsText(dropped));
    return requireConfirmation("Drop these flags?", unchanged, options);
  };
  const request = { goal, layout, supervisor, name, ip, flags, systemd, report, mayInstall, confirmDroppedFlags } as const;
  const isJoining = !existsSync(layout.context);
  const complete: SetupRequest = { ...request, publicAddress, daemons: services, settingFiles };
  if (!options.adopt) await requireNoPendingAdoption(layout);
  const work = options.adopt
    ? adoptOrUndo(complete, options)
    : setUpMachine({ ...complete, refusesExisting: !options.ignoreExisting });
  const config = await work.catch(asCommandError);
  if (!config) return;
  report(`Starting the ${config.role} ${config.name} at ${config.ip}`);
  if (supervisor === "foreground") {
    report(`The daemons log to ${layout.logs}`);
    return runMember(layout, async () =>
      announce(layout, config, await waitUntilServing({ layout, config, report }), { isJoining, publicAddress }),
    );
  }
  await startMemberUnit(systemd, layout.dir, { needsJava: config.zookeeperId !== undefined }).catch(asCommandError);
  await announce(layout, config, await waitUntilServing({ layout, config, report, timeoutMs: startTimeoutMs }), {
    isJoining,
    publicAddress,
  });
}

function backupFile(file: string, options: InitOptions): BackupFile {
  return {
    path: resolve(file),
    async summary() {
      // The command that restored a machine also restarts it with `--foreground`, so the file may have been deleted by now.
      const backup = await readArchive(file)
        .then(summarizeArchive)
        .catch(() => undefined);
      return backup && { clusterId: backup.state.clusterId, createdAtMs: backup.createdAtMs };
    },
    async open() {
      const archive = await readArchive(file);
      const passphraseFile = options.passphraseFile ?? (await storedPassphraseFile(archive, layoutOf(machineDirOf(options.dir))));
      return seedFromBackup(archive, await passphraseFor(archive, { passphraseFile }));
    },
    confirmInPlace(createdAtMs) {
      const time = new Date(createdAtMs).toISOString();
      report(`This machine becomes the only master, and keeps its volumes. The cluster's changes since ${time} are lost.`);
      return requireConfirmation("Restore the backup?", unchanged, options);
    },
  };
}

/** Returns undefined if the source is a file. */
function backupRepository(source: string, options: InitOptions): BackupFile | undefined {
  const [isRemote, directory] = [/^(s3|rest|sftp):/.test(source), source.replace(/#[\da-f]+$/, "")];
  if (!isRemote && !(existsSync(directory) && statSync(directory).isDirectory())) return undefined;
  const path = isRemote ? source : resolve(source);
  return {
    ...backupFile(path, options),
    path,
    isRepository: true,
    summary: async () => undefined,
    async open() {
      const stored = layoutOf(machineDirOf(options.dir)).backupPassphrase;
      const passphraseFile = options.passphraseFile ?? (existsSync(stored) ? stored : undefined);
      const flags = machineFlags("init", options.daemonFlags ?? []);
      const restored = await seedFromRepository(path, await repositoryPassphrase({ passphraseFile }), services, flags);
      report(`Using the backup of the cluster ${restored.state.name} from ${new Date(restored.createdAtMs).toISOString()}`);
      if (restored.note !== undefined) report(`Warning: ${restored.note}`);
      return restored;
    },
  };
}

/** A master has the passphrase of its cluster's scheduled backups. */
async function storedPassphraseFile(archive: Uint8Array, { backupPassphrase }: Layout): Promise<string | undefined> {
  return existsSync(backupPassphrase) && (await summarizeArchive(archive)).hasRecoveryPassphrase ? backupPassphrase : undefined;
}

async function firstLineOfInput(): Promise<string> {
  if (process.stdin.isTTY) writeErr("Join token: ");
  let text = "";
  for await (const chunk of process.stdin) {
    text += String(chunk);
    if (/\S.*\n/.test(text) || text.length > 4_096) break;
  }
  return text.trim().split("\n")[0] ?? "";
}

/** Without a terminal, nothing is installed. */
async function confirmInstallation(missing: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stdin.readable || !process.stderr.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const closed = new Promise<string>((resolve) => terminal.once("close", () => resolve("no")));
  const answer = await Promise.race([terminal.question(`${missing}. Install it now? [Y/n] `).catch(() => "no"), closed]);
  terminal.close();
  return /^(y(es)?)?$/i.test(answer.trim());
}
