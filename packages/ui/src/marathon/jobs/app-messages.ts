import { catalogue } from "../../shared/language.ts";

/** The texts about jobs and sidecars on the pages of apps. */
export const appJobMessages = catalogue({
  en: { runCommand: "Run a command", showJob: "Show job", sidecarOf: "Sidecar of" },
  zh: { runCommand: "运行命令", showJob: "查看作业", sidecarOf: "Sidecar，所属应用" },
});
