/** Runs this computer's `docker` or `podman` program, which knows the user's contexts, builders and credentials. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { closeSync, writeSync } from "node:fs";
import type { Readable } from "node:stream";
import { oneLine } from "@mesolite/base";
import { CommandError } from "../report.ts";
import { openUnnamedFile } from "./open-unnamed-file.ts";

export interface LocalEngine {
  readonly program: string;
  readonly isPodman: boolean;
  readonly clientVersion: string;
  readonly platform: string;
}

export interface LocalImage {
  /** `sha256:…`. With Docker's containerd store, it is not the hash of the configuration. */
  readonly id: string;
  readonly platform: string;
  readonly diffIds: readonly string[];
  readonly repoDigests: readonly string[];
}

export const noEngineText = "neither docker nor podman is installed and running on this computer";

/** The end of a build's output has the error. */
const maxOutputLength = 2 ** 20;
/** An engine that is starting or suspended may never respond. */
const queryTimeoutMs = 20_000;

interface RunOptions {
  readonly input?: string | undefined;
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  readonly onOutput?: (text: string) => void;
  /** Replaces the collection of the standard output. */
  readonly read?: (stdout: Readable) => void;
}

export function runProgram(
  program: string,
  args: readonly string[],
  { input, env, signal, onOutput, read }: RunOptions,
): Promise<{ readonly isSuccess: boolean; readonly stdout: string; readonly output: string }> {
  // Podman opens /dev/stdin, which fails for the socket that Node.js uses as a pipe.
  const fd = input === undefined ? undefined : openUnnamedFile();
  if (fd !== undefined) writeSync(fd, input ?? "", 0);
  const child = spawn(program, args, {
    env: { ...process.env, ...env },
    signal,
    stdio: [fd ?? "ignore", "pipe", "pipe"],
  }) as ChildProcessByStdio<null, Readable, Readable>;
  if (fd !== undefined) closeSync(fd);
  let [stdout, output] = ["", ""];
  for (const stream of read ? [child.stderr] : [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      if (stream === child.stdout && stdout.length < maxOutputLength) stdout += text;
      output = (output + text).slice(-maxOutputLength);
      onOutput?.(text);
    });
  read?.(child.stdout);
  return new Promise((resolve) => {
    child.on("error", ({ message }) => resolve({ isSuccess: false, stdout, output: output || message }));
    child.on("close", (status) => resolve({ isSuccess: status === 0, stdout, output }));
  });
}

async function query<T>(program: string, args: readonly string[]): Promise<T | undefined> {
  const { isSuccess, stdout } = await runProgram(program, args, { signal: AbortSignal.timeout(queryTimeoutMs) });
  try {
    return isSuccess ? (JSON.parse(stdout) as T) : undefined;
  } catch {
    throw new CommandError(`Unexpected output of "${program} ${args.join(" ")}": ${oneLine(stdout, 200)}`);
  }
}

type Versions = Partial<Record<"Client" | "Server", Partial<Record<"Version" | "Os" | "Arch" | "OsArch", string>>>>;

/** Returns the first engine that responds. `MESOLITE_ENGINE` selects a program. */
export async function findEngine(): Promise<LocalEngine | undefined> {
  const chosen = process.env["MESOLITE_ENGINE"];
  for (const program of chosen ? [chosen] : ["docker", "podman"]) {
    const { Client, Server } = (await query<Versions>(program, ["version", "--format", "{{json .}}"])) ?? {};
    // Podman is often installed under the name docker.
    const ofPodman = Server?.OsArch ?? Client?.OsArch;
    if (!Server && ofPodman === undefined) continue;
    const platform = ofPodman ?? `${Server?.Os}/${Server?.Arch}`;
    return { program, isPodman: ofPodman !== undefined, clientVersion: Client?.Version ?? "", platform };
  }
  return undefined;
}

interface Inspected {
  readonly Id: string;
  readonly Os: string;
  readonly Architecture: string;
  readonly RepoDigests?: readonly string[] | null;
  readonly RootFS?: { readonly Layers?: readonly string[] | null };
}

export async function inspectLocal({ program }: LocalEngine, name: string): Promise<LocalImage | undefined> {
  const [found] = (await query<readonly Inspected[]>(program, ["image", "inspect", "--", name])) ?? [];
  return (
    found && {
      id: `sha256:${bareHash(found.Id)}`,
      platform: `${found.Os}/${found.Architecture}`,
      diffIds: found.RootFS?.Layers?.map(bareHash) ?? [],
      repoDigests: found.RepoDigests ?? [],
    }
  );
}

export function bareHash(digest: string): string {
  return digest.replace(/^sha256:/, "");
}

/** Returns `OS/ARCHITECTURE` without a variant, and with Docker's name for the architecture. */
export function basePlatform(platform: string): string {
  const [os, architecture = ""] = (platform.includes("/") ? platform : `linux/${platform}`).split("/");
  return `${os}/${architecture.replace(/^x86[_-]64$/, "amd64").replace("aarch64", "arm64")}`;
}
