import { request } from "node:https";
import { overSocket } from "@mesolite/net/proxies";
import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { routedSocket } from "../cluster/routed-socket.ts";
import type { Risk } from "./unauthenticated-access.ts";

const risk: Risk = { risk: "run commands as root by posing as the master", remedy: "LIBPROCESS_SSL_VERIFY_SENDERS=true" };

/**
 * Checks whether an agent that uses TLS accepts messages in a master's name from any client. The test message has a name that no
 * agent handles. Neither credentials nor a client certificate are sent, so the agent's certificate does not have to be verified.
 */
export async function checkForgedMessages(url: string): Promise<readonly Risk[]> {
  const { protocol, host } = new URL(url);
  const socket = protocol === "https:" && (await routedSocket(url, agentTimeoutMs));
  if (!socket) return [];
  const signal = AbortSignal.timeout(agentTimeoutMs);
  const options = {
    method: "POST",
    headers: { "Libprocess-From": "master@0.0.0.0:5050", "Content-Length": "0" },
    ...overSocket({ socket, rejectUnauthorized: false }, signal),
    signal,
  };
  return new Promise((resolve) => {
    request(`https://${host}/slave(1)/mesolite.DoctorCheck`, options, (response) => {
      response.destroy();
      resolve(response.statusCode === 202 ? [risk] : []);
    })
      .on("error", () => resolve([])) // An agent that requires client certificates closes the connection.
      .end();
  });
}
