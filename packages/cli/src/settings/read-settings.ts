import type { ReadBefore } from "../daemon/run-daemon.ts";
import { setLimits } from "./set-limits.ts";
import { type Settings, settingsLine, settingsRoot } from "./settings.ts";
import { writeErr } from "../terminal/print.ts";

/**
 * Makes settings from files those of this process: its arguments, variables and limits are then as if a shell had started it with them.
 * A file that can't be read ends the process with a sentence.
 */
export function readSettings(read: (root: string, env: NodeJS.ProcessEnv) => Settings): ReadBefore {
  const root = settingsRoot(process.env);
  try {
    const settings = read(root, process.env);
    process.argv.splice(2, 0, ...settings.args);
    Object.assign(process.env, settings.env);
    const warnings = [...settings.warnings, ...setLimits(settings.limits, process.env)];
    return { line: settingsLine(settings, root), warnings };
  } catch (error) {
    writeErr(`Cannot read the settings in ${root}: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(1);
  }
}
