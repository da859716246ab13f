/**
 * Finds the URL to which a standby forwards a request. As in Apache Marathon, the leader publishes a single `host:port` without a
 * scheme. That port is the leader's HTTP port, if HTTP is enabled. A request that arrived over HTTPS must not be forwarded over
 * plain HTTP, so the standby asks the leader for its HTTPS port.
 */
import type { RequestListener } from "node:http";
import { fetchText, TlsProblem } from "@mesolite/net";

const queryPath = "/ping?https_port";
const portHeader = "mesolite-https-port";
const queryTimeoutMs = 5_000;
/**
 * How long the leader's HTTPS URL is cached. If the leader restarts with another HTTPS port, the standby finds the new port after
 * this time.
 */
const cacheMs = 5_000;

/** Responds to a standby's query for the HTTPS port, and passes all other requests on. The query needs no credentials. */
export function withHttpsPortQuery(listener: RequestListener, httpsPort: () => number | undefined): RequestListener {
  return (request, response) => {
    if (request.method !== "OPTIONS" || request.url !== queryPath) return listener(request, response);
    response.writeHead(204, { [portHeader]: httpsPort() ?? "none" }).end();
  };
}

/** The standby's own flags. */
export interface OwnPorts {
  readonly httpPort: number;
  readonly https?: { readonly port: number; readonly isOnly: boolean } | undefined;
}

/** @returns the function for `LeaderProxyParts.urlOf` */
export function leaderUrls({ httpPort, https }: OwnPorts): (leader: string, isEncrypted: boolean) => Promise<string> {
  let cached: { readonly leader: string; readonly url: Promise<string>; readonly untilMs: number } | undefined;
  return async (leader, isEncrypted) => {
    if (https === undefined) return `http://${leader}`;
    const hasOwnHttpPort = leader.endsWith(`:${httpPort}`);
    if (!hasOwnHttpPort && (https.isOnly || leader.endsWith(`:${https.port}`))) return `https://${leader}`;
    if (!isEncrypted) return `http://${leader}`;
    if (cached?.leader !== leader || performance.now() >= cached.untilMs) {
      const url = queryHttpsUrl(leader, hasOwnHttpPort ? https.port : undefined);
      cached = { leader, url, untilMs: performance.now() + cacheMs };
      url.catch(() => (cached = undefined));
    }
    return cached.url;
  };
}

/**
 * Asks the leader for its HTTPS port and returns the URL. The response to this query is not authenticated, so only the port
 * number is taken from it. The leader's certificate is still verified when a request is forwarded.
 * @param assumedPort used if the leader does not support the query (Apache Marathon);
 * defaults to the published port
 */
async function queryHttpsUrl(leader: string, assumedPort: number | undefined): Promise<string> {
  const options = { method: "OPTIONS", maxRedirects: 0, maxBytes: 65_536, deadlineMs: queryTimeoutMs } as const;
  const reported = (await fetchText(`http://${leader}${queryPath}`, options)).headers[portHeader];
  if (reported === "none")
    throw new TlsProblem(
      `${leader} has no HTTPS port, and HTTPS requests are not forwarded in plain text. Start the leader with --ssl_keystore_path`,
    );
  const port = typeof reported === "string" && /^\d{1,5}$/.test(reported) ? reported : assumedPort;
  return `https://${port === undefined ? leader : leader.replace(/\d+$/, `${port}`)}`;
}
