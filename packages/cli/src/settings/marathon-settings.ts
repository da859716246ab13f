import { join } from "node:path";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { readSetting, settingFiles } from "./setting-files.ts";
import { hasVariable, type Settings } from "./settings.ts";
import { shellVariables } from "./shell-variables.ts";

/**
 * The settings of Marathon as the program of its package read them: the files of /etc/marathon/conf, over them the variables of
 * /etc/default/marathon and of the service, and for `--master` and `--zk` at last /etc/mesos/zk. All of them become variables, because
 * that is how the original hands them on, and variables that it does not know do no harm.
 */
export function marathonSettings(root: string, processEnv: NodeJS.ProcessEnv): Settings {
  const defaults = join(root, "default/marathon");
  const { variables, complaints } = shellVariables(defaults, processEnv);
  const env: Record<string, string> = { ...variables };
  const sources = new Map(Object.keys(variables).map((name) => [name, defaults]));
  const warnings = [...complaints];
  const set = (flag: string, value: string, source: string): void => {
    const variable = `MARATHON_${flag.toUpperCase()}`;
    if (hasVariable({ ...processEnv, ...env }, variable)) return;
    env[variable] = value;
    sources.set(variable, source);
  };

  const { files, passedOver } = settingFiles(join(root, "marathon/conf"));
  for (const { name, path, text } of files) {
    const flag = name.replace(/^\?/, "");
    if (/^no[-_]logger$/.test(flag)) continue; // Lines go to whoever started Marathon, never to syslog.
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
  return { args: [], env, limits: "", sources, passedOver, warnings };
}

function knownFlags(): ReadonlySet<string> {
  const names = marathonFlags.flatMap(({ name, alias }) => [name, ...(alias ?? [])]);
  return new Set(names.flatMap((name) => [name, `disable_${name}`]));
}
