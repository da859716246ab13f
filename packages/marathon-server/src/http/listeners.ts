import type { RequestListener } from "node:http";
import { type ListenHttpOptions, Tls } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { orStartError, type ServerContext } from "@mesolite/service";
import { exitStatus } from "../exit-status.ts";
import { leaderUrls, withHttpsPortQuery } from "./leader-url.ts";
import type { HttpsOptions, MarathonOptions } from "../marathon-options.ts";

/** The ports that Marathon listens on: HTTP, HTTPS or both. */
export interface MarathonListeners {
  readonly httpPort: number | undefined;
  readonly httpsPort: number | undefined;
  /** The TLS settings with which a standby connects to the leader. */
  readonly toLeader: Tls | undefined;
  /** Returns the URL to which a standby forwards a request. */
  readonly urlOfLeader: (leader: string, isEncrypted: boolean) => Promise<string>;
}

const httpFlags = { address: "--http_address", port: "--http_port" };
const httpsFlags = { address: "--https_address", port: "--https_port" };

/** @throws StartError */
export async function openListeners(
  options: MarathonOptions,
  server: ServerContext,
  listener: RequestListener,
  contextFor?: Tls["contextFor"],
  onConnect?: ListenHttpOptions["onConnect"],
): Promise<MarathonListeners> {
  const { httpAddress, httpPort, https, log } = options;
  let httpsPort = https?.port;
  const open = (address: Parameters<ServerContext["listenHttp"]>[0]): Promise<number> =>
    server.listenHttp(
      address,
      withHttpsPortQuery(listener, () => httpsPort),
    );
  const tls = https && Object.assign(serverTls(server.tls, https, log), { contextFor });
  if (tls) await orStartError("marathon", exitStatus.invalidFlag, () => tls.material());
  const isPlain = !https?.isOnly;
  const plainPort = isPlain ? await open({ host: httpAddress, port: httpPort, flags: httpFlags }) : undefined;
  httpsPort = https && (await open({ host: https.address, port: https.port, flags: httpsFlags, tls, onConnect }));
  return {
    httpPort: plainPort,
    httpsPort,
    toLeader: https && leaderTls(server.tls, https, options),
    urlOfLeader: leaderUrls(options),
  };
}

/** Uses the cluster's TLS versions and ciphers, and does not require client certificates. */
function serverTls({ settings }: Tls, { identity }: HttpsOptions, log: Log): Tls {
  const own = { ...settings, isEnabled: true, supportsDowngrade: false, requiresCertificates: false };
  return new Tls(own, log, identity);
}

/**
 * Returns the TLS settings for forwarding requests to the leader. These requests contain passwords, so the leader's certificate
 * is always verified. It must be signed by a CA of the cluster, the system or the keystore.
 */
function leaderTls({ settings }: Tls, { identity }: HttpsOptions, { flags }: MarathonOptions): Tls {
  const nameScheme = flags?.leader_proxy_ssl_ignore_hostname ? "any" : "openssl";
  const careful = { isEnabled: false, supportsDowngrade: false, verifiesServers: true, verifiesAddresses: true };
  return new Tls({ ...settings, ...careful, nameScheme }, undefined, identity);
}
