/** Runs network tools with batches of commands. */
import { execFile } from "node:child_process";
import { err, ok, type Result } from "@mesolite/base";

export type Tool = "tc" | "nft" | "ip" | "nsenter";

const packages: Readonly<Record<Tool, string>> = { tc: "iproute2", nft: "nftables", ip: "iproute2", nsenter: "util-linux" };

/** `tc` and `nft` normally take milliseconds. The timeout keeps a hung process from blocking all later changes forever. */
const options = { timeout: 30_000, maxBuffer: 64 * 2 ** 20 };

/** @returns the tool's stdout, or the line of its stderr that explains the failure */
export function run(tool: Tool, args: readonly string[], input = ""): Promise<Result<string>> {
  const env = { PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`, LC_ALL: "C" }; // A daemon's PATH often lacks /sbin.
  return new Promise((resolve) => {
    const child = execFile(tool, withInput(tool, args, input), { ...options, env }, (error, stdout, stderr) =>
      resolve(error ? err(describeFailure(tool, stderr, error)) : ok(stdout)),
    );
    child.stdin?.on("error", () => undefined); // If the tool exits before reading all its input, its exit status reports the failure.
    child.stdin?.end(tool === "nft" ? "" : input);
  });
}

/** The maximum length of one argument to `nft`. The kernel's limit is 128 KiB. */
const maxArgumentLength = 100_000;

/**
 * Passes nft's commands as arguments instead of on stdin. nft opens stdin by path, which fails because Node gives a child process
 * a socket as its stdin.
 */
function withInput(tool: Tool, args: readonly string[], input: string): readonly string[] {
  if (tool !== "nft" || input === "") return args;
  const parts = [""];
  for (const line of input.split(/(?<=\n)/)) {
    if ((parts.at(-1)?.length ?? 0) + line.length > maxArgumentLength) parts.push("");
    parts[parts.length - 1] += line;
  }
  return [...args, "--", ...parts];
}

function describeFailure(tool: Tool, stderr: string, error: Error): string {
  if ((error as NodeJS.ErrnoException).code === "ENOENT")
    return `${tool} was not found on this machine: install ${packages[tool]}, for example with apt-get install ${packages[tool]}`;
  const line = stderr.split("\n").find((one) => /error|can't|cannot|fail|denied|not /i.test(one)) ?? error.message;
  return line.replace(/^.*?Error: /, "").trim();
}
