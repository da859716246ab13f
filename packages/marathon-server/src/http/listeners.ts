import type { RequestListener } from "node:http";
import { type HttpListening, listenHttp, Tls } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { type Cleanup, countRequests, listenError, orStartError, ThrottledLog } from "@mesolite/service";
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

/** @throws StartError */
export async function openListeners(
  options: MarathonOptions,
  listener: RequestListener,
  cluster: Tls,
  cleanup: Cleanup,
): Promise<MarathonListeners> {
  const { httpAddress, httpPort, https, log } = options;
  let httpsPort = https?.port;
  const open = async (host: string | undefined, port: number, names: { address: string; port: string }, tls?: Tls) => {
    const listening = await listen({ host, port, listener: withHttpsPortQuery(listener, () => httpsPort), tls, log }, names);
    cleanup.add(() => listening.close());
    return listening.port;
  };
  const tls = https && serverTls(cluster, https, log);
  if (tls) await orStartError("marathon", exitStatus.invalidFlag, () => tls.material());
  const isPlain = !https?.isOnly;
  const plainPort = isPlain ? await open(httpAddress, httpPort, { address: "--http_address", port: "--http_port" }) : undefined;
  httpsPort = https && (await open(https.address, https.port, { address: "--https_address", port: "--https_port" }, tls));
  return {
    httpPort: plainPort,
    httpsPort,
    toLeader: https && leaderTls(cluster, https),
    urlOfLeader: leaderUrls(options),
  };
}

interface Door {
  readonly host: string | undefined;
  readonly port: number;
  readonly listener: RequestListener;
  readonly tls: Tls | undefined;
  readonly log: Log;
}

async function listen(
  { host, port, listener, tls, log }: Door,
  flags: { readonly address: string; readonly port: string },
): Promise<HttpListening> {
  const ofPeers = new ThrottledLog((line) => log.warn(line));
  try {
    return await listenHttp({
      ...(host === undefined ? {} : { host }),
      port,
      listener: countRequests(listener),
      tls,
      note: (line, peer) => ofPeers.tell(peer, line),
    });
  } catch (error) {
    throw listenError(error, "marathon", host ?? "0.0.0.0", port, flags, exitStatus.cannotBind);
  }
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
