import { chunked, type ContentFormat } from "@mesolite/http-api";
import { encodeRecord, encodeUtf8, master } from "@mesolite/wire";
import { stateListing } from "../operator-calls/get-cluster.ts";
import { agentText } from "../snapshots/agent-message.ts";
import type { ClusterSnapshot } from "../snapshots/cluster-snapshot.ts";
import { fieldHead } from "../views/listing/binary-listing.ts";
import { textParts } from "../views/listing/listing-body.ts";
import { measuredListing } from "../views/listing/measured-listing.ts";

/** Mesos's DEFAULT_HEARTBEAT_INTERVAL. */
export const operatorHeartbeatMs = 15_000;

/** Encodes an operator API event as a RecordIO record. */
export function eventRecord(event: master.Event, format: ContentFormat): Uint8Array {
  return encodeRecord(format === "json" ? encodeUtf8(eventText(event)) : master.Event.encode(event));
}

/** Serializes an event as JSON. An agent in the event gets the same format as in the master's other responses. */
function eventText(event: master.Event): string {
  if (event.agent_added === undefined) return master.Event.toJsonText(event);
  return `{"type":"AGENT_ADDED","agent_added":{"agent":${agentText(event.agent_added.agent)}}}`;
}

/**
 * Yields the SUBSCRIBED event, which is a subscriber's first record and contains the whole state. A RecordIO record starts with
 * its length, so the content is generated twice. The first pass measures the content, and yields empty chunks so that other work
 * can run. The second pass sends the content.
 */
export function subscribedRecord(
  cluster: ClusterSnapshot,
  format: ContentFormat,
): Generator<string, void, undefined> | Generator<Uint8Array, void, undefined> {
  return format === "json" ? textRecord(cluster) : binaryRecord(cluster);
}

function* textRecord(cluster: ClusterSnapshot): Generator<string, void, undefined> {
  let length = 0;
  for (const part of chunked(subscribedText(cluster))) {
    length += encodeUtf8(part).length;
    yield "";
  }
  yield `${length}\n`;
  yield* chunked(subscribedText(cluster));
}

function* subscribedText(cluster: ClusterSnapshot): Generator<string, void, undefined> {
  yield '{"type":"SUBSCRIBED","subscribed":{';
  yield* textParts(stateListing(cluster), master.Event_Subscribed.schema);
  yield `,"heartbeat_interval_seconds":${(operatorHeartbeatMs / 1_000).toFixed(1)}}}`;
}

function* binaryRecord(cluster: ClusterSnapshot): Generator<Uint8Array, void, undefined> {
  const state = yield* measuredListing(stateListing(cluster), master.Event_Subscribed.schema);
  const type = master.Event.encode({ type: "SUBSCRIBED" });
  const interval = master.Event_Subscribed.encode({ heartbeat_interval_seconds: operatorHeartbeatMs / 1_000 });
  const length = state.length + interval.length;
  const head = fieldHead(subscribedId, length);
  yield encodeUtf8(`${type.length + head.length + length}\n`);
  yield type;
  yield head;
  yield* state.bytes();
  yield interval;
}

/** The protobuf field number of `Event.subscribed`. */
const subscribedId = 2;
