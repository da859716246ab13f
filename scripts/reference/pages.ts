import { apiRoutesPage, appFieldsPage, jobFieldsPage, podFieldsPage } from "./api.ts";
import { cliPage } from "./cli.ts";
import { flagPages } from "./flags.ts";
import { metricsPage } from "./metrics.ts";
import { taskEnvironmentPage } from "./task-environment.ts";

/**
 * The generated pages of docs/reference/, by file name. Each function returns Markdown. A page may link only to files under docs/ that
 * are outside docs/internals/, because the installed package contains no others.
 */
export const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  "cli.md": cliPage,
  ...flagPages,
  "task-environment.md": taskEnvironmentPage,
  "metrics.md": metricsPage,
  "api-routes.md": apiRoutesPage,
  "app-fields.md": appFieldsPage,
  "pod-fields.md": podFieldsPage,
  "job-fields.md": jobFieldsPage,
};
