import type { Offer_Operation_Type } from "@mesolite/wire";
import type { AcceptedOffers, OperationPortion } from "../../state/accept.ts";
import { log, type Turn } from "../../turn.ts";
import { convertOffer } from "./convert-offer.ts";
import { launchGroup } from "./launch-group.ts";
import { launch } from "./launch.ts";
import { rejectOperation } from "./reject.ts";
import { reserve, unreserve } from "./reservations.ts";
import { create, destroy, resizeVolume } from "./volumes.ts";

/**
 * Applies an operation or a portion of it. A rejected operation is reported to the framework and leaves `accepted.remaining`
 * unchanged.
 */
type Apply = (turn: Turn, accepted: AcceptedOffers, portion: OperationPortion) => void;

/** The handler for each operation type. To add an operation, add a file and an entry here. */
const operations: Readonly<Record<Offer_Operation_Type, Apply>> = {
  LAUNCH: launch,
  LAUNCH_GROUP: launchGroup,
  RESERVE: convertOffer(reserve),
  UNRESERVE: convertOffer(unreserve),
  CREATE: convertOffer(create),
  DESTROY: convertOffer(destroy),
  GROW_VOLUME: convertOffer(resizeVolume),
  SHRINK_VOLUME: convertOffer(resizeVolume),
  CREATE_DISK: rejectUnsupported,
  DESTROY_DISK: rejectUnsupported,
  UNKNOWN: ignoreUnknown,
};

export function applyOperation(turn: Turn, accepted: AcceptedOffers, portion: OperationPortion): void {
  operations[portion.operation.type ?? "UNKNOWN"](turn, accepted, portion);
}

function rejectUnsupported(turn: Turn, { framework, agentId }: AcceptedOffers, { operation, isFirst }: OperationPortion): void {
  if (!isFirst) return;
  const message = `${operation.type ?? "UNKNOWN"} is not supported by this version of Mesolite`;
  rejectOperation(turn, framework, operation, message, agentId);
}

function ignoreUnknown(turn: Turn, { framework }: AcceptedOffers, { isFirst }: OperationPortion): void {
  if (isFirst) log(turn, "warn", `Dropping an operation of unknown type from framework ${framework.id}`);
}
