import { join } from "node:path";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { readSetting, settingFiles } from "./setting-files.ts";
import { hasVariable, type Settings } from "./settings.ts";
import { shellVariables } from "./shell-variables.ts";

/**
 * Reads Marathon's settings in the same way as the launcher in Mesosphere's package. Variables from /etc/default/marathon and from
 * the service's environment override the files in /etc/marathon/conf. /etc/mesos/zk is the fallback for `--master` and `--zk`. Like
 * that launcher, this function converts all settings to environment variables. An unknown setting then does no harm, because an
 * unknown variable is not an error.
 */
export function marathonSettings(root: string, processEnv: NodeJS.ProcessEnv): Settings {
  const defaults = join(root, "default/marathon");
  const { variables, outputLines } = shellVariables(defaults, processEnv);
  const env: Record<string, string> = { ...variables };
  const sources = new Map(Object.keys(variables).map((name) => [name, defaults]));
  const warnings = [...outputLines];
  const set = (flag: string, value: string, source: string): void => {
    const variable = `MARATHON_${flag.toUpperCase()}`;
    if (hasVariable({ ...processEnv, ...env }, variable)) return;
    env[variable] = value;
    sources.set(variable, source);
  };

  const { files, skipped } = settingFiles(join(root, "marathon/conf"));
  for (const { name, path, text } of files) {
    const flag = name.replace(/^\?/, "");
    if (/^no[-_]logger$/.test(flag)) continue; // Marathon never logs to syslog, so this setting is ignored.
    if (knownFlags().has(flag)) set(flag, name === flag ? text : "", path);
    else warnings.push(`${path} is ignored: Marathon has no flag --${flag}`);
  }
  const zookeeper = join(root, "mesos/zk");
  const masters = readSetting(zookeeper);
  if (masters) {
    const ensemble = /^zk:\/\/[^/]+/.exec(masters)?.[0];
    if (ensemble) set("zk", `${ensemble}/marathon`, zookeeper);
    set("master", masters, zookeeper);
  }
  return { args: [], env, limits: "", sources, skipped, warnings };
}

function knownFlags(): ReadonlySet<string> {
  const names = marathonFlags.flatMap(({ name, alias }) => [name, ...(alias ?? [])]);
  return new Set(names.flatMap((name) => [name, `disable_${name}`]));
}
