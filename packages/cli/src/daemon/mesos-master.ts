import { masterFlags } from "@mesolite/master-server/flags";
import { mesosVersionText } from "./run-daemon.ts";
import type { DaemonProgram } from "./daemon-program.ts";

export const mesosMaster: DaemonProgram<typeof masterFlags> = {
  names: ["mesos-master"],
  specs: masterFlags,
  style: "stout",
  version: mesosVersionText,
  brokenStatus: 1,
  start: async (flags, log) => {
    const { masterOptionsFromFlags, startMaster } = await import("@mesolite/master-server");
    return startMaster(await masterOptionsFromFlags(flags, log));
  },
};
