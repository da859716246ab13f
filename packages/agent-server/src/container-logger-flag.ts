/**
 * Parses `--container_logger` and its parameters in `--modules` or `--modules_dir`. Native modules are not loaded, because log
 * rotation is built in.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result } from "@mesolite/base";
import { type LoggerSettings, loggerSettingsOf } from "@mesolite/containers";
import type { Logger } from "@mesolite/runtime";
import { StartError } from "@mesolite/service";
import type { AgentServerFlags } from "./flags.ts";

const logrotateModule = "org_apache_mesos_LogrotateContainerLogger";

interface Manifest {
  readonly libraries: readonly {
    readonly modules?: readonly {
      readonly name: string;
      readonly parameters?: readonly { readonly key: string; readonly value: unknown }[];
    }[];
  }[];
}

interface Module {
  /** The flag that declares this module. */
  readonly flag: string;
  readonly name: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** @throws StartError that names the invalid flag */
export function containerLoggerFlag(flags: AgentServerFlags, log: Logger): LoggerSettings | "sandbox" {
  const modules = (["modules", "modules_dir"] as const).flatMap((flag) => {
    const found = modulesOf(flag, flags);
    if (found.ok) return found.value;
    // If --container_logger names the logrotate module, an error in --modules or --modules_dir is fatal. Otherwise these flags
    // probably describe native modules, which Mesolite ignores, so the error is only a warning.
    if (flags.container_logger === logrotateModule) throw new StartError(`agent: ${found.error}`);
    log.warn(`${found.error}; ignoring the flag`);
    return [];
  });
  for (const { flag, name } of modules)
    if (name !== logrotateModule) log.warn(`--${flag}: ignoring ${name}, because native modules are not supported`);
  const chosen = flags.container_logger ?? logrotateModule;
  if (chosen === "sandbox") return chosen;
  if (chosen !== logrotateModule)
    log.warn(`--container_logger=${chosen}: native modules are not supported; task output is rotated in the sandbox`);
  const { flag = "modules", parameters = new Map<string, string>() } = modules.find(({ name }) => name === logrotateModule) ?? {};
  const settings = loggerSettingsOf(parameters);
  if (!settings.ok) throw new StartError(`agent: --${flag}: ${settings.error}`);
  for (const warning of settings.value.warnings) log.warn(`--${flag}: ${warning}`);
  return settings.value.value;
}

function modulesOf(flag: "modules" | "modules_dir", flags: AgentServerFlags): Result<readonly Module[]> {
  const value = flags[flag];
  if (!value) return ok([]);
  try {
    const texts = flag === "modules" ? [value] : readdirSync(value).map((name) => readFileSync(join(value, name), "utf8"));
    const declared = texts.flatMap((text) => (JSON.parse(text) as Manifest).libraries.flatMap(({ modules = [] }) => modules));
    return ok(
      declared.map(({ name, parameters = [] }) => ({
        flag,
        name,
        parameters: new Map(parameters.map((parameter) => [parameter.key, String(parameter.value)])),
      })),
    );
  } catch (error) {
    const expected = '{"libraries": [{"modules": [{"name": "…", "parameters": [{"key": "…", "value": "…"}]}]}]}';
    return err(`--${flag}: expected JSON such as ${expected}: ${(error as Error).message}`);
  }
}
