// Flags of `marathon` that set one field of `MarathonConfig` each. `marathon --help` loads this module, so it must import no other
// code of the core.
import { flag, inRange, portNumbers } from "@mesolite/base/flags";

export const marathonCoreFlags = {
  autoscaleIntervalMs: flag(
    "autoscale_interval",
    "int",
    "15000",
    "Interval in milliseconds at which Marathon measures and scales the apps that set autoscale",
    { meaning: inRange(1000, 3_600_000, "between 1000 and 3600000") },
  ),
  daemonPorts: flag(
    "daemon_ports",
    "list",
    undefined,
    "Ports of the cluster's daemons, which apps cannot request as listen ports or host ports. Set by mesolite init, join and up",
    { meaning: portNumbers },
  ),
  reconcilesOnConnect: flag(
    "reconcile_on_connect",
    "toggle",
    "true",
    "Reconcile all tasks --reconciliation_initial_delay after each connection to a master, instead of only after Marathon is elected",
  ),
  zkMaxVersions: flag("zk_max_versions", "int", "50", "Maximum number of versions kept per app"),
};
