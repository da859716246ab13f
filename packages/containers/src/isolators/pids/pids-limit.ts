import { readFileSync } from "node:fs";
import { err, ok, type Result } from "@mesolite/base";

/**
 * How many processes and threads one container may have.
 * @param text a number, or a share in percent of what the machine can have at once: systemd's rule for a service, with its 15 %
 * @param most what the machine can have at once
 */
export function pidsLimit(text: string, most: number): Result<number> {
  const [, number = "", percent] = /^(\d{1,15}(?:\.\d+)?)(%?)$/.exec(text.trim()) ?? [];
  const limit = percent === "%" ? Math.floor((Math.min(Number(number), 100) * most) / 100) : Number(number);
  if (number === "" || !Number.isInteger(limit) || limit < fewest || (percent === "%" && Number(number) > 100))
    return err(
      "expected the maximum number of processes per container, such as 4096, or a percentage of the machine's limit, such as 15%",
    );
  return ok(limit);
}

/** The supervisor, the shell that becomes the command, and what that starts: with less no task runs. */
const fewest = 4;

/** As the kernel says; where it says nothing, its own default. */
export function mostProcesses(): number {
  return Math.min(...["pid_max", "threads-max"].map((name) => readNumber(`/proc/sys/kernel/${name}`) ?? 32_768));
}

function readNumber(file: string): number | undefined {
  try {
    return Number(readFileSync(file, "latin1"));
  } catch {
    return undefined;
  }
}
