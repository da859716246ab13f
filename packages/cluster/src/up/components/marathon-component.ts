import { marathonOptionsFromFlags, startMarathon } from "@mesolite/marathon-server";
import { parseMarathonFlags, readTextFile } from "@mesolite/runtime";
import { marathonFlags } from "@mesolite/marathon-server/flags";
import { masterIp } from "../up-options.ts";
import { endInWords, guardOf, openPartLog, type PartStart, readFlags, type RunningPart } from "./running-component.ts";

const program = "marathon";

export async function startPart(start: PartStart): Promise<RunningPart> {
  const { options } = start;
  const { MESOSPHERE_KEYSTORE_PATH, MESOSPHERE_KEYSTORE_PASS } = process.env; // What else is there is about other clusters.
  const env = {
    ...(MESOSPHERE_KEYSTORE_PATH && { MESOSPHERE_KEYSTORE_PATH }),
    ...(MESOSPHERE_KEYSTORE_PASS && { MESOSPHERE_KEYSTORE_PASS }),
    MARATHON_MASTER: `${masterIp}:${options.masterPort}`,
    MARATHON_HOSTNAME: masterIp,
    MARATHON_HTTP_ADDRESS: masterIp,
    MARATHON_HTTPS_ADDRESS: masterIp,
    MARATHON_HTTP_PORT: String(options.marathonPort),
    MARATHON_DATA_DIR: `${options.dir}/marathon`,
    // The interval spares a master with many frameworks; this one has one, and a person waits.
    MARATHON_MIN_REVIVE_OFFERS_INTERVAL: "100",
  };
  const flags = readFlags(program, marathonFlags, parseMarathonFlags, env, start.flags, readTextFile);
  const log = openPartLog(program, flags, start);
  endInWords(program, log, start);
  const marathon = await startMarathon({ ...marathonOptionsFromFlags(flags, log), guardOrigin: guardOf(options) });
  return {
    ready: { urls: [marathon.url], notes: flags.warnings },
    failed: marathon.failed,
    runningTasks: () => 0,
    lookForMaster: () => {},
    stop: () => marathon.stop(),
  };
}
