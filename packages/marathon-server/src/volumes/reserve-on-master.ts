import { fetchText } from "@mesolite/net";
import { master } from "@mesolite/wire";

/**
 * Sends the calls of a reservation to the master's operator API, in order.
 * @throws Error at the first call that fails
 */
export async function reserveOnMaster(
  masterUrl: string | undefined,
  authorization: string | undefined,
  calls: readonly master.Call[],
): Promise<void> {
  if (masterUrl === undefined) throw new Error("Marathon is not connected to a master");
  for (const call of calls) {
    const json = master.Call.toJsonText(call);
    const { status, text } = await fetchText(`${masterUrl}/api/v1`, { json, deadlineMs: 5_000, authorization });
    if (status >= 300) throw new Error(`the master responded with ${status} ${text.slice(0, 200)}`.trim());
  }
}
