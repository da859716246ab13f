import { assignFlags } from "@mesolite/cluster/assign-flags";
import type { SettingFiles } from "@mesolite/machine-setup";
import { marathonSettings } from "./marathon-settings.ts";
import { mesosSettings } from "./mesos-settings.ts";
import { settingsRoot } from "./settings.ts";

/** Lets `--adopt` derive the flags of existing daemons as their launchers did. */
export const settingFiles: SettingFiles = {
  read: (daemon, env, typed) =>
    daemon === "marathon" ? marathonSettings(settingsRoot(env), env) : mesosSettings(daemon, settingsRoot(env), env, typed),
  assignUpFlags: (words) => assignFlags(words),
};
