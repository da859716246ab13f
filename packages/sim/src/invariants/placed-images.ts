import type { AgentEvent, AgentState } from "@mesolite/agent";
import { isStoredImage } from "@mesolite/base";
import { Violation } from "../violation.ts";

/** A task with an image is never sent to an agent that cannot run it. Simulated machines gain Docker, but never lose it. */
export class PlacedImages {
  /** The hosts that have received a task with an image. */
  readonly hosts = new Set<string>();

  /** Called before an agent handles an event. @throws Violation */
  before(event: AgentEvent, stateOf: () => AgentState | undefined): void {
    if (event.kind !== "messageReceived" || event.message.name !== "mesos.internal.RunTaskMessage") return;
    const { container, task_id } = event.message.body.task;
    const state = stateOf();
    if (!state || !(container?.docker ?? container?.mesos?.image)) return;
    if (!state.config.containerizers.includes("docker"))
      throw new Violation("images", `task ${task_id.value} has an image, but ${state.info.hostname} has no Docker`);
    if (isStoredImage(container?.docker?.image ?? container?.mesos?.image?.docker?.name ?? "") && !state.config.imagePlatform)
      throw new Violation("images", `task ${task_id.value} has a stored image, which ${state.info.hostname} cannot load`);
    this.hosts.add(state.info.hostname);
  }
}
