/** Linux's limits on a program's arguments and environment. Beyond them, `execve` fails and the shell reports only status 126. */
import { readFileSync } from "node:fs";
import type { Environment } from "@mesolite/base";

/** The maximum size of one argument or one `NAME=value` string, including its final NUL (MAX_ARG_STRLEN). */
const maxStringBytes = 128 * 1024;
/** The bytes that each string takes in addition to its text: a pointer and a NUL. */
const stringOverheadBytes = 9;
/** The bytes reserved for the wrapper programs that run before the command. */
const reservedBytes = 4096;

/**
 * Returns an error message if the command and its environment variables exceed the limits.
 * @param carrierBytes the length of a temporary variable name. When a command runs as another user, its variables are passed
 * under such names (see launch-script.ts). Pass 0 if the user is not switched.
 */
export function execLimitProblem(
  args: readonly string[],
  environment: Environment,
  carrierBytes: number,
  maxTotalBytes = totalLimitBytes(),
): string | undefined {
  let totalBytes = 0;
  for (const arg of args) {
    const bytes = Buffer.byteLength(arg);
    if (bytes >= maxStringBytes) return `the command or one of its arguments has ${bytes} bytes; ${tooLong}`;
    totalBytes += bytes + stringOverheadBytes;
  }
  const variables = Object.entries(environment);
  for (const [name, value] of variables) {
    const [nameBytes, valueBytes] = [Buffer.byteLength(name), Buffer.byteLength(value)];
    if (Math.max(nameBytes, carrierBytes) + 1 + valueBytes >= maxStringBytes)
      return `the environment variable ${name.slice(0, 100)} has ${nameBytes + 1 + valueBytes} bytes; ${tooLong}`;
    totalBytes += nameBytes + 1 + valueBytes + stringOverheadBytes + (carrierBytes && carrierBytes + stringOverheadBytes);
  }
  if (totalBytes + reservedBytes <= maxTotalBytes) return undefined;
  return `the command and its ${variables.length} environment variables need ${totalBytes + reservedBytes} bytes, and this machine allows ${maxTotalBytes}; pass large values in files`;
}

const tooLong = "Linux requires it to be smaller than 128 KiB. Pass the value in a file instead";

let knownLimitBytes: number | undefined;

/**
 * Returns the limit on the total size of arguments and variables. It is a quarter of the stack size limit, clamped to between 128
 * KiB and 6 MiB. Tasks inherit the stack size limit from the agent.
 */
function totalLimitBytes(): number {
  return (knownLimitBytes ??= Math.max(maxStringBytes, Math.min(6 * 2 ** 20, stackLimitBytes() / 4)));
}

function stackLimitBytes(): number {
  try {
    return Number(/^Max stack size\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}
