/** Runs `init`, `join` and `member`. */
import { createInterface } from "node:readline/promises";
import {
  checkMastersLost,
  ClusterError,
  decodeArchive,
  layoutOf,
  readMachineConfig,
  seedFromBackup,
} from "@mesolite/member-server";
import { type SetupRequest, setUpMachine, startMemberUnit, Systemd, waitUntilServing } from "@mesolite/member-server/setup";
import { passphraseFor } from "../backup/passphrase.ts";
import { readArchive } from "../backup/read-archive.ts";
import { machineDirOf } from "../contexts/machine-context.ts";
import { CommandError } from "../report.ts";
import { writeErr, writeOut } from "../terminal/print.ts";
import { announce, readyLine } from "./announce.ts";
import { machineFlags } from "./machine-flags.ts";
import { runMember } from "./run-member.ts";

export interface SetupOptions {
  readonly foreground?: true;
  readonly dir?: string;
  readonly ip?: string;
  readonly name?: string;
  readonly installZookeeper?: true;
  /** The words after `--`. Undefined if the command line has no `--`. */
  readonly daemonFlags: readonly string[] | undefined;
}

export interface InitOptions extends SetupOptions {
  readonly clusterName?: string;
  readonly zk?: string;
  readonly restore?: string;
  readonly passphraseFile?: string;
}

export interface JoinOptions extends SetupOptions {
  readonly externalZk?: true;
}

/** A machine usually serves within 20 seconds. The limit leaves room for a very slow one. */
const startTimeoutMs = 10 * 60_000;

const report = (line: string): void => writeErr(`${line}\n`);

export function init(options: InitOptions): Promise<void> {
  const { clusterName, zk, restore: file } = options;
  const restore = file === undefined ? undefined : () => readBackup(file, options);
  const restoredClusterId = file === undefined ? undefined : () => clusterIdOfBackup(file);
  return setUp({ command: "init", clusterName, zk, restore, restoredClusterId }, options);
}

export async function join(typed: string | undefined, options: JoinOptions): Promise<void> {
  const token = typed === "-" ? await firstLineOfInput() : typed;
  return setUp({ command: "join", token, hasExternalZooKeeper: options.externalZk === true }, options);
}

export async function member({ dir }: Pick<SetupOptions, "dir">): Promise<void> {
  const layout = layoutOf(machineDirOf(dir));
  const config = await readMachineConfig(layout);
  if (!config) throw new CommandError(`${layout.dir} is not set up. Run "mesolite init" or "mesolite join", or set --dir`);
  await runMember(layout, async () => writeOut(readyLine(config, await waitUntilServing({ layout, config, report }))));
}

async function setUp(goal: SetupRequest["goal"], options: SetupOptions): Promise<void> {
  const { name, ip, daemonFlags } = options;
  // Tasks that run as other users must be able to reach their sandboxes. Files with secrets have their own modes.
  process.umask(0o022);
  const layout = layoutOf(machineDirOf(options.dir));
  const systemd = new Systemd();
  const supervisor = options.foreground ? "foreground" : "systemd";
  const flags = daemonFlags && machineFlags(goal.command, daemonFlags);
  const mayInstall = async (missing: string): Promise<boolean> => options.installZookeeper ?? confirmInstallation(missing);
  const config = await setUpMachine({ goal, layout, supervisor, name, ip, flags, systemd, report, mayInstall }).catch(
    asCommandError,
  );
  report(`Starting the ${config.role} ${config.name} at ${config.ip}`);
  if (supervisor === "foreground") {
    report(`The daemons log to ${layout.logs}`);
    return runMember(layout, async () => announce(layout, config, await waitUntilServing({ layout, config, report })));
  }
  await startMemberUnit(systemd, layout.dir, { needsJava: config.zookeeperId !== undefined }).catch(asCommandError);
  await announce(layout, config, await waitUntilServing({ layout, config, report, timeoutMs: startTimeoutMs }));
}

/** Converts the expected failures, including those of system calls such as a write to a full disk. */
export function asCommandError(error: unknown): never {
  const isExpected = error instanceof ClusterError || (error instanceof Error && "syscall" in error);
  throw isExpected ? new CommandError(error.message) : error;
}

async function readBackup(file: string, { passphraseFile }: InitOptions) {
  const archive = await readArchive(file);
  const restored = await seedFromBackup(archive, await passphraseFor(archive, { passphraseFile }));
  await checkMastersLost(restored);
  return restored;
}

/** The command that restored a machine also restarts it with `--foreground`, so the file may have been deleted by now. */
async function clusterIdOfBackup(file: string): Promise<string | undefined> {
  try {
    return (await decodeArchive(await readArchive(file))).state.clusterId;
  } catch {
    return undefined;
  }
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
