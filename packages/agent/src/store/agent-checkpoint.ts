/** Encodes and decodes the records that belong to the whole agent: its drain, and its reservations and volumes. */
import { normalize } from "@mesolite/resources";
import { DrainConfig, internal } from "@mesolite/wire";
import type { Drain } from "../state/agent-state.ts";
import type { CheckpointedResources } from "../state/checkpointed-resources.ts";
import { decodeRecord, encodeRecord } from "./record-codec.ts";

export function encodeDrain({ config, startedAtMs }: Drain): Uint8Array {
  return encodeRecord({ startedAtMs }, DrainConfig.encode(config));
}

/** Throws on malformed bytes. */
export function decodeDrain(bytes: Uint8Array): Drain {
  const { header, message } = decodeRecord(bytes);
  return { ...(header as Pick<Drain, "startedAtMs">), config: DrainConfig.decode(message) };
}

export function encodeCheckpointedResources({ resources, steps, removing }: CheckpointedResources): Uint8Array {
  return encodeRecord({ version: 1, steps, removing }, internal.CheckpointResourcesMessage.encode({ resources }));
}

export function decodeCheckpointedResources(bytes: Uint8Array): CheckpointedResources {
  const { header, message } = decodeRecord(bytes);
  const { version, steps, removing } = header as Omit<CheckpointedResources, "resources"> & { readonly version: number };
  if (version !== 1) throw new Error(`the record has version ${version}, which was written by a newer Mesolite`);
  return { resources: normalize(internal.CheckpointResourcesMessage.decode(message).resources ?? []), steps, removing };
}
