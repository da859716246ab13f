import type { MarathonEvent } from "@mesolite/marathon";
import type { SchedulerClientOptions } from "@mesolite/net";
import { type OutageLog, withoutCredentials } from "@mesolite/service";

const loginFlags =
  "Set --mesos_authentication_principal and --mesos_authentication_secret_file to credentials that the master accepts";

/**
 * Forwards the master's events and disconnects to the core, and logs prolonged outages.
 * @param master the value of --master
 */
export function masterListener(
  master: string,
  outage: Pick<OutageLog, "report" | "clear">,
  feed: (event: MarathonEvent) => void,
): Pick<SchedulerClientOptions, "onEvent" | "onDisconnected"> {
  return {
    onEvent: (event) => {
      outage.clear();
      feed({ kind: "schedulerEvent", event });
    },
    onDisconnected: (reason, wasSubscribed, rejection) => {
      const remedy = rejection?.status === 401 ? `. ${loginFlags}` : "";
      outage.report(`Not connected to a master (--master=${withoutCredentials(master)}): ${reason}${remedy}`);
      if (wasSubscribed) feed({ kind: "schedulerDisconnected" });
    },
  };
}
