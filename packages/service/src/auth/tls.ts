import { clusterTls, isTlsProblem, openClusterTls, type Tls } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";

export interface DaemonTlsOptions {
  readonly program: string;
  readonly log: Log;
  /** Whether agents, masters or frameworks connect to it by libprocess. */
  readonly listens: boolean;
  /** Whether its flags say that the cluster speaks TLS. */
  readonly isEnabled?: boolean;
  readonly exitStatus?: number | undefined;
}

/**
 * How a daemon speaks with the others of its cluster. Certificates are read now, so that a mistake ends the start.
 * @throws StartError naming the variable or file
 */
export async function openTls({ program, log, exitStatus, ...options }: DaemonTlsOptions): Promise<Tls> {
  const tls = await orStartError(program, exitStatus, () => openClusterTls({ ...options, log }));
  const { isEnabled, verifiesServers, supportsDowngrade } = tls.settings;
  if (isEnabled && !verifiesServers)
    log.warn(
      "Server certificates are not verified, so another host can impersonate a daemon (LIBPROCESS_SSL_VERIFY_SERVER_CERT)",
    );
  if (supportsDowngrade)
    log.warn("Unencrypted connections to and from daemons without TLS are allowed (LIBPROCESS_SSL_SUPPORT_DOWNGRADE)");
  return tls;
}

/** What would encrypt what passes the ports of master and agent; undefined: it is. @throws StartError */
export function missingEncryption(program: string): string | undefined {
  return settingsOf(program).isEnabled ? undefined : "LIBPROCESS_SSL_ENABLED";
}

/** Whether these ports take nobody without TLS. @throws StartError */
export function wantsTls(program: string): boolean {
  const { isEnabled, supportsDowngrade } = settingsOf(program);
  return isEnabled && !supportsDowngrade;
}

function settingsOf(program: string): Tls["settings"] {
  try {
    return clusterTls().settings;
  } catch (error) {
    throw asStartError(program, error);
  }
}

export async function orStartError<T>(program: string, exitStatus: number | undefined, open: () => Promise<T>): Promise<T> {
  try {
    return await open();
  } catch (error) {
    throw asStartError(program, error, exitStatus);
  }
}

function asStartError(program: string, error: unknown, exitStatus?: number): unknown {
  return isTlsProblem(error) ? new StartError(`${program}: ${error.message}`, exitStatus) : error;
}
