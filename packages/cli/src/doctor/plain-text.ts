import { get } from "node:http";
import { fetchText } from "@mesolite/net";
import { agentTimeoutMs } from "../cluster/query-agents.ts";
import { routedSocket } from "../cluster/routed-socket.ts";
import type { Risk } from "./unauthenticated-access.ts";

/** Whether a daemon that was reached over TLS also accepts plain text on the same port. No credentials are sent. */
export async function checkDowngrade(url: string): Promise<readonly Risk[]> {
  const { protocol, host } = new URL(url);
  const socket = protocol === "https:" && (await routedSocket(url, agentTimeoutMs));
  if (!socket) return [];
  const options = { createConnection: () => socket, signal: AbortSignal.timeout(agentTimeoutMs) };
  const status = await new Promise((resolve) =>
    get(`http://${host}/health`, options, (response) => resolve(response.destroy().statusCode)).on("error", () => resolve(400)),
  );
  if (status === 400) return [];
  return [{ risk: "use its TLS port in plain text, which exposes passwords", remedy: "LIBPROCESS_SSL_SUPPORT_DOWNGRADE=false" }];
}

/**
 * Checks whether a Marathon that was reached over TLS also listens for plain HTTP. No credentials are sent.
 * @param httpPort the port from `/v2/info`. Marathon reports this port even if it runs with --disable_http, so the program that
 * listens there may not be Marathon.
 */
export async function checkHttpPort(url: string, httpPort: number): Promise<readonly Risk[]> {
  const plain = `http://${new URL(url).hostname}:${httpPort}`;
  const response = await fetchText(`${plain}/ping`, { silenceMs: agentTimeoutMs }).catch(() => undefined);
  const isMarathon =
    /^pong|Marathon/.test(response?.text ?? "") || /Mesosphere/.test(response?.headers["www-authenticate"] ?? "");
  return isMarathon ? [{ risk: `use ${plain} in plain text, which exposes passwords`, remedy: "--disable_http" }] : [];
}

export function isLoopbackUrl(url: string): boolean {
  return /^(127\.|localhost$|\[::1\]$)/.test(new URL(url).hostname);
}
