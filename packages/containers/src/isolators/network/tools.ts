/** `tc` and `nft`, each told of many containers at once. */
import { execFile } from "node:child_process";
import { err, ok, type Result } from "@mesolite/base";

export type Tool = "tc" | "nft";

const packages: Readonly<Record<Tool, string>> = { tc: "iproute2", nft: "nftables" };

/** Daemons often have no /sbin in their PATH. */
const env = { PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`, LC_ALL: "C" };
/** Both take milliseconds. One that hangs must not keep others from their turn for ever. */
const options = { env, timeout: 30_000, maxBuffer: 64 * 2 ** 20 };

/** @returns what it printed, or the line of its complaint that says why */
export function run(tool: Tool, args: readonly string[], input = ""): Promise<Result<string>> {
  return new Promise((resolve) => {
    const child = execFile(tool, withInput(tool, args, input), options, (error, stdout, stderr) =>
      resolve(error ? err(complaint(tool, stderr, error)) : ok(stdout)),
    );
    child.stdin?.on("error", () => undefined); // It ended before it had read all: its status tells.
    child.stdin?.end(tool === "tc" ? input : "");
  });
}

/** The kernel's limit for one argument is 128 KiB. */
const longestArgument = 100_000;

/** nft opens its standard input by name, which can't be done with the sockets that Node gives to its children: it gets arguments. */
function withInput(tool: Tool, args: readonly string[], input: string): readonly string[] {
  if (tool === "tc" || input === "") return args;
  const parts = [""];
  for (const line of input.split(/(?<=\n)/)) {
    if ((parts.at(-1)?.length ?? 0) + line.length > longestArgument) parts.push("");
    parts[parts.length - 1] += line;
  }
  return [...args, "--", ...parts];
}

function complaint(tool: Tool, stderr: string, error: Error): string {
  if ((error as NodeJS.ErrnoException).code === "ENOENT")
    return `${tool} was not found on this machine: install ${packages[tool]}, for example with apt-get install ${packages[tool]}`;
  const line = stderr.split("\n").find((one) => /error|can't|cannot|fail|denied|not /i.test(one)) ?? error.message;
  return line.replace(/^.*?Error: /, "").trim();
}
