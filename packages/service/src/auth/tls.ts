import { clusterTls, isTlsProblem, openClusterTls, type Tls } from "@mesolite/net";
import type { Log } from "@mesolite/runtime";
import { StartError } from "../lifecycle/daemon.ts";

export interface DaemonTlsOptions {
  readonly program: string;
  readonly log: Log;
  /** Whether agents, masters or frameworks connect to the daemon over libprocess. */
  readonly listens: boolean;
  /** Whether the daemon's flags enable TLS for the cluster. */
  readonly isEnabled?: boolean;
  readonly exitStatus?: number | undefined;
}

/**
 * Sets up TLS for a daemon's connections within the cluster. Certificates are read immediately, so that a misconfiguration is
 * reported at startup.
 * @throws StartError that names the variable or file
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

/**
 * Returns the variable that would enable TLS on the master and agent ports, or undefined if TLS is enabled.
 * @throws StartError
 */
export function missingEncryption(program: string): string | undefined {
  return settingsOf(program).isEnabled ? undefined : "LIBPROCESS_SSL_ENABLED";
}

/**
 * Whether the master and agent ports require TLS from all clients.
 * @throws StartError
 */
export function requiresTls(program: string): boolean {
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
