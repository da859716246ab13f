// Flags of `marathon` that set one field of `MarathonConfig` each. `marathon --help` loads this module, so it must import no other
// code of the core.
import { flag } from "@mesolite/base/flags";

export const marathonCoreFlags = {
  zkMaxVersions: flag("zk_max_versions", "int", "50", "Maximum number of versions kept per app"),
};
