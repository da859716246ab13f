// Flags of `marathon` that set one field of `MarathonConfig` each. `marathon --help` loads this module, so it must import no other
// code of the core.
import { flag } from "@mesolite/base/flags";

export const marathonCoreFlags = {
  reconcilesOnConnect: flag(
    "reconcile_on_connect",
    "toggle",
    "true",
    "Reconcile all tasks --reconciliation_initial_delay after each connection to a master, instead of only after Marathon is elected",
  ),
  zkMaxVersions: flag("zk_max_versions", "int", "50", "Maximum number of versions kept per app"),
};
