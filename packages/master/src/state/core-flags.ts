// Flags of `mesos-master` that set one field of `MasterFlags` each. `mesos-master --help` loads this module, so it must import no other
// code of the core.
import { flag, notNegative } from "@mesolite/base/flags";

export const masterCoreFlags = {
  maxCompletedFrameworks: flag(
    "max_completed_frameworks",
    "int",
    "50",
    "Maximum number of completed frameworks kept for the web UI and the API",
    {
      meaning: notNegative,
    },
  ),
};
