import { cliPage } from "./cli.ts";
import { agentFlagsPage, marathonFlagsPage, masterFlagsPage } from "./flags.ts";
import { metricsPage } from "./metrics.ts";
import { taskEnvironmentPage } from "./task-environment.ts";

/**
 * The generated pages of docs/reference/, by file name. Each function returns Markdown. A page may link only to files under docs/ that
 * are outside docs/internals/, because the installed package contains no others.
 */
export const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  "cli.md": cliPage,
  "master-flags.md": masterFlagsPage,
  "agent-flags.md": agentFlagsPage,
  "marathon-flags.md": marathonFlagsPage,
  "task-environment.md": taskEnvironmentPage,
  "metrics.md": metricsPage,
};
