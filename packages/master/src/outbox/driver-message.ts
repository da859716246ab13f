import type { scheduler, TaskStatus } from "@mesolite/wire";
import type { DriverBoundMessage } from "../protocol/driver-messages.ts";
import type { OpenConnection } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";

type DriverConnection = Extract<OpenConnection, { kind: "driver" }>;

/** The empty pid. Drivers do not acknowledge an update that carries it. */
const emptyPid = "@0.0.0.0:0";

/**
 * Converts an event to a scheduler driver message. Returns undefined for heartbeats and operation feedback, which have no
 * equivalent. Inverse offers are converted too: the Mesos driver ignores them, but other drivers may respond.
 */
export function messageFor(
  state: MasterState,
  frameworkId: string,
  { isBack }: DriverConnection,
  event: scheduler.Event,
): DriverBoundMessage | undefined {
  const framework_id = { value: frameworkId };
  const { subscribed, offers, inverse_offers: inverse, rescind, rescind_inverse_offer, update, failure, message, error } = event;
  const pidOf = (agentId = ""): string => state.agents.get(agentId)?.pid ?? emptyPid;
  if (subscribed) {
    const master_info = subscribed.master_info ?? state.masterInfo;
    const name = isBack ? "mesos.internal.FrameworkReregisteredMessage" : "mesos.internal.FrameworkRegisteredMessage";
    return { name, body: { framework_id, master_info } };
  }
  if (offers) {
    const pids = offers.offers?.map(({ agent_id }) => pidOf(agent_id.value));
    return { name: "mesos.internal.ResourceOffersMessage", body: { offers: offers.offers, pids } };
  }
  if (inverse) {
    const pids = inverse.inverse_offers?.map(({ agent_id }) => pidOf(agent_id?.value));
    return { name: "mesos.internal.InverseOffersMessage", body: { inverse_offers: inverse.inverse_offers, pids } };
  }
  if (rescind_inverse_offer) return { name: "mesos.internal.RescindInverseOfferMessage", body: rescind_inverse_offer };
  if (rescind) return { name: "mesos.internal.RescindResourceOfferMessage", body: rescind };
  if (update) return statusUpdate(state, frameworkId, update.status);
  if (failure?.agent_id) {
    const { agent_id, executor_id, status = 0 } = failure;
    if (!executor_id) return { name: "mesos.internal.LostSlaveMessage", body: { agent_id } };
    return { name: "mesos.internal.ExitedExecutorMessage", body: { agent_id, framework_id, executor_id, status } };
  }
  if (message) return { name: "mesos.internal.ExecutorToFrameworkMessage", body: { ...message, framework_id } };
  if (error) return { name: "mesos.internal.FrameworkErrorMessage", body: error };
  return undefined;
}

/** Builds the status update message for a driver. The driver acknowledges it only if it has both a UUID and an agent's pid. */
function statusUpdate(state: MasterState, frameworkId: string, status: TaskStatus): DriverBoundMessage {
  const { agent_id, executor_id, uuid, timestamp = 0 } = status;
  const agent = uuid && state.agents.get(agent_id?.value ?? "");
  return {
    name: "mesos.internal.StatusUpdateMessage",
    body: {
      update: { framework_id: { value: frameworkId }, executor_id, agent_id, status, timestamp, uuid },
      pid: agent?.pid ?? emptyPid,
    },
  };
}
