/** Reads the passphrase of a backup from --passphrase-file, MESOLITE_BACKUP_PASSPHRASE or the terminal, in that order. */
import { readFile } from "node:fs/promises";
// oxlint-disable-next-line no-restricted-imports -- It reads what the user types at a prompt.
import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { minPassphraseLength } from "@mesolite/api";
import { summarizeArchive } from "@mesolite/member-server";
import { CommandError } from "../report.ts";
import { writeErr } from "../terminal/print.ts";

export interface PassphraseOptions {
  readonly passphraseFile?: string | undefined;
}

/** Returns the passphrase for a new backup. A terminal prompts twice. */
export async function newPassphrase(options: PassphraseOptions): Promise<string> {
  const prompts = ["Passphrase for the backup: ", "Repeat the passphrase: "];
  const [passphrase = "", repeated = passphrase] = await readPassphrase(options, prompts);
  if (passphrase !== repeated) throw new CommandError("The passphrases differ. No backup was made");
  if (passphrase.length < minPassphraseLength)
    throw new CommandError(`The passphrase must have at least ${minPassphraseLength} characters. No backup was made`);
  return passphrase;
}

/** Returns the passphrase for an existing backup. A damaged backup is reported before the prompt. */
export async function passphraseFor(archive: Uint8Array, options: PassphraseOptions): Promise<string> {
  const { hasRecoveryPassphrase } = await summarizeArchive(archive);
  const prompt = hasRecoveryPassphrase ? "The cluster's recovery passphrase: " : "Passphrase of the backup: ";
  const [passphrase = ""] = await readPassphrase(options, [prompt]);
  return passphrase;
}

export async function repositoryPassphrase(options: PassphraseOptions): Promise<string> {
  const [passphrase = ""] = await readPassphrase(options, ["The cluster's recovery passphrase, or backup.passphrase: "]);
  if (passphrase.trim() === "") throw new CommandError("The passphrase is empty");
  return passphrase.trim();
}

async function readPassphrase({ passphraseFile }: PassphraseOptions, prompts: readonly string[]): Promise<string[]> {
  if (passphraseFile !== undefined) {
    const text = await readFile(passphraseFile, "utf8").catch((error: Error) => {
      throw new CommandError(`--passphrase-file: ${error.message}`);
    });
    return [text.replace(/\r?\n$/, "")];
  }
  const variable = process.env["MESOLITE_BACKUP_PASSPHRASE"];
  if (variable) return [variable];
  if (process.stdin.isTTY) return promptHidden(prompts);
  throw new CommandError(
    "The passphrase is missing: set MESOLITE_BACKUP_PASSPHRASE, use --passphrase-file, or run in a terminal",
  );
}

async function promptHidden(prompts: readonly string[]): Promise<string[]> {
  const noEcho = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: process.stdin, output: noEcho, terminal: true, historySize: 0 });
  const lines = terminal[Symbol.asyncIterator]();
  const typed: string[] = [];
  try {
    for (const prompt of prompts) {
      writeErr(prompt);
      const line = await lines.next();
      writeErr("\n");
      if (line.done) throw new CommandError("Cancelled", 130);
      typed.push(line.value);
    }
    return typed;
  } finally {
    terminal.close();
  }
}
