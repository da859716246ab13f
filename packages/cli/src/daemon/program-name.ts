import { writeFileSync } from "node:fs";
import { basename } from "node:path";

/** Returns the entry of `names` that matches the file name of the running script, or the first entry if none matches. */
export function nameStartedBy(names: readonly [string, ...string[]], script = process.argv[1] ?? ""): string {
  return names.find((name) => name === basename(script)) ?? names[0];
}

/**
 * Sets the process name, so that init scripts and monitoring tools find the process with `pidof`, `pgrep` and `ps -C`. The
 * program's path and arguments stay visible, because some tools match on them (`pgrep -f /usr/sbin/mesos-slave`).
 */
export function showProcessName(name: string, script = process.argv[1] ?? ""): void {
  process.title = [basename(script) === name ? script : name, ...process.argv.slice(2)].join(" ");
  try {
    writeFileSync("/proc/self/comm", name); // Reset `comm`, because setting `process.title` overwrote it with the title's first 15 characters, which can include arguments.
  } catch {
    // Without Linux or /proc, only the title is set.
  }
}
