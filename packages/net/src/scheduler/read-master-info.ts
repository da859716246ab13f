import { decodeUtf8, MasterInfo } from "@mesolite/wire";

/**
 * Parses the data that a master publishes in its election group: MasterInfo as Mesos JSON.
 * @returns undefined for any other data
 */
export function readMasterInfo(data: Uint8Array): MasterInfo | undefined {
  try {
    return MasterInfo.fromJson(JSON.parse(decodeUtf8(data)));
  } catch {
    return undefined; // Data that is not from a master is treated like having no leader.
  }
}
