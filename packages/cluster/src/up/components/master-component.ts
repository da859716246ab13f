import { masterOptionsFromFlags, startMaster } from "@mesolite/master-server";
import { parseStoutFlags, readTextFile } from "@mesolite/runtime";
import { masterFlags } from "@mesolite/master-server/flags";
import { masterIp } from "../up-options.ts";
import { endInWords, guardOf, openPartLog, type PartStart, readFlags, type RunningPart } from "./running-component.ts";

const program = "mesos-master";

export async function startPart(start: PartStart): Promise<RunningPart> {
  const { options } = start;
  const env = {
    MESOS_IP: masterIp,
    MESOS_ADVERTISE_IP: masterIp,
    MESOS_HOSTNAME: masterIp,
    MESOS_PORT: String(options.masterPort),
    MESOS_WORK_DIR: `${options.dir}/master`,
  };
  const flags = readFlags(program, masterFlags, parseStoutFlags, env, start.flags, readTextFile);
  const log = openPartLog(program, flags, start);
  endInWords(program, log, start);
  const master = await startMaster({ ...(await masterOptionsFromFlags(flags, log)), guardOrigin: guardOf(options) });
  return {
    ready: { urls: [master.url], notes: flags.warnings },
    failed: master.failed,
    runningTasks: () => 0,
    lookForMaster: () => {},
    stop: () => master.stop(),
  };
}
