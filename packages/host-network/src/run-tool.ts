/** Runs the system's network tools. */
import { execFile } from "node:child_process";
import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { err, errorMessage, ok, oneLine, type Result } from "@mesolite/base";

const packages = {
  nft: "nftables",
  ip: "iproute2",
  tc: "iproute2",
  iptables: "iptables",
  conntrack: "conntrack",
  nsenter: "util-linux",
  unshare: "util-linux",
  umount: "mount",
} as const;

/** A daemon's PATH often lacks /sbin. */
export const toolEnv = { PATH: `${process.env["PATH"] ?? "/usr/bin:/bin"}:/usr/sbin:/sbin`, LC_ALL: "C" };

/** The timeout keeps a hung tool from blocking all later changes. */
const options = { env: toolEnv, timeout: 60_000, maxBuffer: 64 * 2 ** 20 };

/**
 * @param input text for stdin. nft gets it through `cat`, because it cannot read from the socket that Node gives a child.
 * @returns stdout, or the reason for the failure
 */
export function runTool(
  tool: keyof typeof packages,
  args: readonly string[],
  input?: readonly string[],
  maxErrorChars = 300,
): Promise<Result<string>> {
  const [program, words] = input && tool === "nft" ? ["/bin/sh", ["-c", 'cat | "$0" "$@"', tool, ...args]] : [tool, args];
  return new Promise((resolve) => {
    try {
      const child = execFile(program, words, options, (error, stdout, stderr) => {
        if (!error) resolve(ok(stdout));
        else if (error.code === "ENOENT" || error.code === 127) resolve(err(`${tool} was not found: install ${packages[tool]}`));
        else resolve(err(`${tool}: ${oneLine(stderr.trim() || error.message, maxErrorChars)}`));
      });
      // If the tool exits before it has read its input, its exit status reports the failure.
      if (child.stdin) Readable.from(inChunks(input ?? [])).pipe(child.stdin.on("error", () => {}));
    } catch (error) {
      resolve(err(`cannot start ${tool}: ${errorMessage(error)}`)); // `spawn` throws if the machine is out of memory.
    }
  });
}

export interface NftOptions {
  readonly isDryRun?: boolean;
  readonly maxErrorChars?: number;
}

/** A shorter script is passed as an argument, which saves two processes. Linux allows 128 KiB. */
const maxArgumentChars = 64 * 1024;

/** Runs a script as one transaction. */
export function runNft(script: readonly string[], { isDryRun, maxErrorChars }: NftOptions = {}): Promise<Result<string>> {
  const flags = isDryRun ? ["--check"] : [];
  return script.reduce((chars, part) => chars + part.length, 0) <= maxArgumentChars
    ? runTool("nft", [...flags, "--", script.join("")], undefined, maxErrorChars)
    : runTool("nft", [...flags, "-f", "/dev/stdin"], script, maxErrorChars);
}

const chunkLength = 64 * 1024;

/** Yields one chunk per turn of the event loop. A tool that reads quickly never causes backpressure, so a plain pipe would not pause. */
async function* inChunks(parts: readonly string[]): AsyncGenerator<string> {
  let chunk = "";
  for (const part of parts) {
    chunk += part;
    if (chunk.length < chunkLength) continue;
    yield chunk;
    chunk = "";
    await nextTurn();
  }
  if (chunk !== "") yield chunk;
}
