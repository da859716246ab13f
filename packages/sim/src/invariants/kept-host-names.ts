import type { AgentEvent } from "@mesolite/agent";
import { taskPropertiesOf } from "@mesolite/base";
import { Violation } from "../violation.ts";

/** Every container of a Compose service gets a host name, and the volume of a replica is always used under the same one. */
export class KeptHostNames {
  readonly #byVolume = new Map<string, string>();

  /** Called before an agent handles an event. @throws Violation */
  before(event: AgentEvent): void {
    if (event.kind !== "messageReceived" || event.message.name !== "mesos.internal.RunTaskMessage") return;
    const { container, task_id, labels, resources = [] } = event.message.body.task;
    if (!container?.docker || taskPropertiesOf(labels?.labels).composeService === undefined) return;
    const { hostname } = container;
    if (hostname === undefined) throw new Violation("hostNames", `task ${task_id.value} has no host name`);
    for (const id of resources.flatMap(({ disk, shared }) => (shared ? [] : (disk?.persistence?.id ?? [])))) {
      const known: string = this.#byVolume.get(id) ?? hostname;
      if (known !== hostname) throw new Violation("hostNames", `${hostname} got the volume ${id}, which ${known} has used`);
      this.#byVolume.set(id, hostname);
    }
  }
}
