import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { scheduler } from "@mesolite/wire";

/**
 * A proxy between a scheduler and its master. It breaks the connection of the first ACCEPT, either before or after the master
 * receives it. Alternatively, it delays the TEARDOWN response until well after the master has closed the event stream. Like some
 * real proxies, it handles one request per connection.
 */
export async function startRelay(
  master: string,
  fate: "lost" | "carried out" | "answered late",
): Promise<{ address: string; close(): void }> {
  let isFirst = fate !== "answered late";
  const pass = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const body = await buffer(incoming);
    const { type } = scheduler.Call.decode(body);
    const isBroken = isFirst && type === "ACCEPT";
    if (isBroken) isFirst = false;
    if (isBroken && fate === "lost") return void incoming.socket.destroy();
    const { method, headers, url } = incoming;
    const forwarded = request(`http://${master}${url}`, { method, headers }, (response) => {
      if (isBroken) return void incoming.socket.destroy();
      const passOn = (): void => {
        outgoing.writeHead(response.statusCode ?? 502, { ...response.headers, connection: "close" });
        outgoing.flushHeaders();
        response.pipe(outgoing);
      };
      if (fate === "answered late" && type === "TEARDOWN") setTimeout(passOn, 500);
      else passOn();
    });
    forwarded.on("error", () => outgoing.destroy());
    outgoing.on("close", () => forwarded.destroy());
    forwarded.end(body);
  };
  const server = createServer((incoming, outgoing) => void pass(incoming, outgoing).catch(() => incoming.destroy()));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
