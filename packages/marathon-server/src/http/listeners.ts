import type { RequestListener } from "node:http";
import { Tls } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { orStartError, type ServerContext } from "@mesolite/service";
import { exitStatus } from "../exit-status.ts";
import { leaderUrls, withHttpsPortQuery } from "./leader-url.ts";
import type { HttpsOptions, MarathonOptions } from "../marathon-options.ts";

/** Where a Marathon listens: HTTP, HTTPS, or both. */
export interface MarathonListeners {
  readonly httpPort: number | undefined;
  readonly httpsPort: number | undefined;
  /** How a standby speaks to the leader over HTTPS. */
  readonly toLeader: Tls | undefined;
  /** Where a standby asks it. */
  readonly urlOfLeader: (leader: string, isEncrypted: boolean) => Promise<string>;
}

const httpFlags = { address: "--http_address", port: "--http_port" };
const httpsFlags = { address: "--https_address", port: "--https_port" };

/** @throws StartError */
export async function openListeners(
  options: MarathonOptions,
  server: ServerContext,
  listener: RequestListener,
): Promise<MarathonListeners> {
  const { httpAddress, httpPort, https, log } = options;
  let httpsPort = https?.port;
  const open = (address: Parameters<ServerContext["listenHttp"]>[0]): Promise<number> =>
    server.listenHttp(
      address,
      withHttpsPortQuery(listener, () => httpsPort),
    );
  const tls = https && serverTls(server.tls, https, log);
  if (tls) await orStartError("marathon", exitStatus.invalidFlag, () => tls.material());
  const isPlain = !https?.isOnly;
  const plainPort = isPlain ? await open({ host: httpAddress, port: httpPort, flags: httpFlags }) : undefined;
  httpsPort = https && (await open({ host: https.address, port: https.port, flags: httpsFlags, tls }));
  return {
    httpPort: plainPort,
    httpsPort,
    toLeader: https && leaderTls(server.tls, https),
    urlOfLeader: leaderUrls(options),
  };
}

/** Versions and ciphers are those of the whole cluster; who comes needs no certificate. */
function serverTls({ settings }: Tls, { identity }: HttpsOptions, log: Log): Tls {
  const own = { ...settings, isEnabled: true, supportsDowngrade: false, requiresCertificates: false };
  return new Tls(own, log, identity);
}

/** Passwords go this way: the leader has to prove who it is, by an authority of the cluster, of the machine, or of the keystore. */
function leaderTls({ settings }: Tls, { identity, ignoresLeaderName }: HttpsOptions): Tls {
  const nameScheme = ignoresLeaderName ? "any" : "openssl";
  const careful = { isEnabled: false, supportsDowngrade: false, verifiesServers: true, verifiesAddresses: true };
  return new Tls({ ...settings, ...careful, nameScheme }, undefined, identity);
}
