import { type LoggerSettings, loggerSettingsOf } from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { AgentServerFlags } from "./flags.ts";
import { builtInModules, type Module, moduleNamed } from "./modules-flag.ts";

/**
 * Parses `--container_logger` and its module parameters.
 * @throws StartError that names the invalid flag
 */
export function containerLoggerFlag(
  flags: AgentServerFlags,
  modules: readonly Module[],
  log: Logger,
): LoggerSettings | "sandbox" {
  const chosen = flags.container_logger ?? builtInModules.container_logger;
  if (chosen === "sandbox") return chosen;
  if (chosen !== builtInModules.container_logger)
    log.warn(`--container_logger=${chosen}: native modules are not supported; task output is rotated in the sandbox`);
  const { flag, parameters } = moduleNamed(modules, builtInModules.container_logger);
  const settings = loggerSettingsOf(parameters);
  if (!settings.ok) throw new StartError(`agent: --${flag}: ${settings.error}`);
  for (const warning of settings.value.warnings) log.warn(`--${flag}: ${warning}`);
  return settings.value.value;
}
