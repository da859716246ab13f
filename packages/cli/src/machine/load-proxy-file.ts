import { readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import { errorMessage } from "@mesolite/base/error-message";

const path = "/etc/mesolite/http-proxy.env";

/**
 * Reads the file that systemd gives to the units, because `init --restore` and `--foreground` run outside them, and sudo drops the
 * shell's variables. A variable that is already set takes precedence.
 */
export function loadProxyFile(report: (line: string) => void): void {
  try {
    for (const [name, value] of Object.entries(parseEnv(readFileSync(path, "utf8")) as Record<string, string>))
      if (/_proxy$/i.test(name)) process.env[name] ??= process.env[name.toUpperCase()] ?? value;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") report(`Warning: ignoring ${path}: ${errorMessage(error)}`);
  }
}
