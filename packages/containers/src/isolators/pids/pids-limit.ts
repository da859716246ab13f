import { readFileSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";

/**
 * Parses the maximum number of processes and threads per container.
 * @param text a number, or a percentage of the host's limit. systemd uses the same rule for services, with a default of 15%.
 * @param hostLimit the maximum number of processes on the host
 */
export function pidsLimit(text: string, hostLimit: number): Result<number> {
  const [, number = "", percent] = /^(\d{1,15}(?:\.\d+)?)(%?)$/.exec(text.trim()) ?? [];
  const limit = percent === "%" ? Math.floor((Math.min(Number(number), 100) * hostLimit) / 100) : Number(number);
  if (number === "" || !Number.isInteger(limit) || limit < minPids || (percent === "%" && Number(number) > 100))
    return err(
      "expected the maximum number of processes per container, such as 4096, or a percentage of the machine's limit, such as 15%",
    );
  return ok(limit);
}

/**
 * The lowest accepted limit. A task needs processes for the supervisor, for the shell that execs the command, and for the
 * command's children.
 */
const minPids = 4;

/** Returns the host's process limit. Falls back to the kernel's default if the settings cannot be read. */
export function hostProcessLimit(): number {
  return Math.min(...["pid_max", "threads-max"].map((name) => readNumber(`/proc/sys/kernel/${name}`) ?? 32_768));
}

function readNumber(file: string): number | undefined {
  try {
    return Number(readFileSync(file, "latin1"));
  } catch {
    return undefined;
  }
}
