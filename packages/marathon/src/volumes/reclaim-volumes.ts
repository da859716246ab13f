/**
 * An agent whose checkpoint was destroyed still has the directories of its volumes, and lists them in an attribute. Creating a volume
 * with the same role and ID attaches its directory again. A volume that is not listed stays missing, because it would be empty.
 */
import { unclaimedVolumesAttributeName } from "@mesolite/resources";
import type { Offer, Offer_Operation } from "@mesolite/wire";
import { hasLiveTask, isUnreachable } from "../model/instance.ts";
import { persistenceIdOf } from "../model/reservation.ts";
import { volumesOfInstance } from "../state/volume-state.ts";
import { log, type Turn } from "../turn.ts";
import { addVolumes } from "./reserve-operations.ts";

/** For records without a size. */
const defaultSizeMiB = 1_024;

/** @returns whether the offer was used */
export function reclaimVolumes(turn: Turn, offer: Offer): boolean {
  const listed = offer.attributes?.find(({ name }) => name === unclaimedVolumesAttributeName)?.text?.value;
  if (listed === undefined) return false;
  const { resources = [] } = offer;
  const root = resources.find(({ name, disk, reservations = [] }) => name === "disk" && !disk && reservations.length === 0);
  if (!root) return false;
  const { instances, volumes, config } = turn.state;
  const idle = [...instances.withReservation()].filter((instance) => !hasLiveTask(instance) || isUnreachable(instance));
  const owners = [
    ...idle.flatMap((instance) => volumesOfInstance(instance, turn.nowMs) ?? []),
    ...volumes.retained.values(),
    ...volumes.named.values(),
  ];
  const operations: Offer_Operation[] = [];
  let freeMiB = root.scalar?.value ?? 0;
  for (const owner of owners) {
    const { appId, role, agent } = owner;
    const isOnAgent = agent.agentId === offer.agent_id.value || agent.host === offer.hostname;
    if (!isOnAgent || role !== (offer.allocation_info?.role ?? config.mesosRole)) continue;
    for (const volume of owner.volumes) {
      const [id, value] = [persistenceIdOf(appId, volume), volume.sizeMiB ?? defaultSizeMiB];
      const isOffered = resources.some(({ disk }) => disk?.persistence?.id === id);
      if (isOffered || value > freeMiB || !listed.includes(`${role.replaceAll("/", " ")}/${id}`)) continue;
      freeMiB -= value;
      log(
        turn,
        "warn",
        `Attaching volume ${volume.uuid} of ${appId} again, because the agent on ${offer.hostname} lost its record`,
      );
      const claim = { ...owner, principal: config.principal };
      operations.push(...addVolumes({ id: appId, role }, [{ ...root, scalar: { value } }], [volume], claim).operations);
    }
  }
  if (operations.length > 0) turn.call({ type: "ACCEPT", accept: { offer_ids: [offer.id], operations } });
  return operations.length > 0;
}
