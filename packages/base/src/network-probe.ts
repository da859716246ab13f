/** The body and the response of an agent's `POST /network/probe`, with which Marathon explains a connection. */

export interface SocketAddress {
  readonly address: string;
  readonly port: number;
}

/** Bounds the sockets of one probe. */
export const maxProbedAddresses = 10;

export interface NetworkProbe {
  readonly frameworkId: string;
  readonly taskId: string;
  readonly protocol: "tcp" | "udp";
  /** A name to resolve with the task's /etc/hosts and /etc/resolv.conf. */
  readonly name?: string | undefined;
  /** Where to connect to from the task's network namespace. For a container on another machine, the link is tested too. */
  readonly connect?: readonly SocketAddress[] | undefined;
  /** Connections between container addresses to check against this machine's packet filter. */
  readonly access?: readonly { readonly from: string; readonly to: string }[] | undefined;
  /** Requests the task's listeners on this port, and a sample of the others. */
  readonly listenPort?: number | undefined;
}

export type Resolution =
  /** `name` includes the search domain, and is absent for an entry of /etc/hosts. A name can exist without addresses. */
  | { readonly kind: "found"; readonly name?: string; readonly addresses: readonly string[] }
  | { readonly kind: "notFound" }
  | { readonly kind: "serverFailed"; readonly server: string };

export interface ConnectAttempt {
  /** `silent` is a timeout, which is normal for UDP. */
  readonly outcome: "connected" | "refused" | "silent" | "unreachable";
  /** Absent if the link was not tested. */
  readonly isLinkUp?: boolean | undefined;
}

export interface Listener extends SocketAddress {
  readonly protocol: "tcp" | "udp";
}

export interface NetworkProbeReport {
  readonly resolution?: Resolution | undefined;
  /** In the order of `connect`. */
  readonly attempts?: readonly ConnectAttempt[] | undefined;
  readonly denials?: readonly { readonly to: string; readonly message: string }[] | undefined;
  readonly listeners?: readonly Listener[] | undefined;
}
