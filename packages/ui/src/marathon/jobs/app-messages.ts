import { catalogue } from "../../shared/language.ts";

/** The texts about jobs and sidecars on the pages of apps. */
export const appJobMessages = catalogue({
  en: { runCommand: "Run a command", showRuns: "Show runs", sidecarOf: "Sidecar of" },
  zh: { runCommand: "运行命令", showRuns: "查看运行记录", sidecarOf: "Sidecar，所属应用" },
});
