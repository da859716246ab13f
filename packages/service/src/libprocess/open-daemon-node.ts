import type { RequestListener } from "node:http";
import type { Socket } from "node:net";
import { type LibprocessMessage, type LibprocessNode, openLibprocessNode, originGuard } from "@mesolite/net";
import { hostOfPid, type ThrottledLog } from "@mesolite/runtime";
import { decodeInternal, type NamedMessage } from "./internal-messages.ts";

export interface LibprocessListenOptions {
  readonly ip: string;
  readonly port: number;
  readonly advertiseIp: string;
  readonly advertisePort?: number | undefined;
  readonly guardOrigin?: Parameters<typeof originGuard>[0] | undefined;
}

export interface LibprocessHandlers<Message> {
  /** Handles the HTTP requests on the same port. */
  readonly listener: RequestListener;
  /** Whether the senders of messages must prove who they are. Otherwise no messages are accepted from public addresses. */
  readonly authenticatesMessages: boolean;
  /** Whether the daemon itself has chosen to talk to this address, and so accepts its messages even if it is public. */
  readonly isPeer?: (address: string) => boolean;
  /** Whether messages addressed to this libprocess ID are passed to the core. */
  readonly isProcess: (id: string) => boolean;
  /** The messages that the core handles. Others are logged and dropped. */
  readonly messageNames: ReadonlySet<string>;
  /** Whether schedulers or executors send this message. They have no client certificates. */
  readonly isFromFramework: (message: LibprocessMessage) => boolean;
  /** @param to the libprocess ID of the recipient */
  readonly onMessage: (from: string, message: Message, to: string) => void;
  readonly isAuthenticationProcess: (id: string) => boolean;
  readonly onAuthenticationMessage: (message: LibprocessMessage) => void;
  /** Returns the local address of a connection to a host, or undefined for the default. */
  readonly sourceFor?: ((host: string) => string | undefined) | undefined;
  readonly plainPeers?: Parameters<typeof openLibprocessNode>[0]["plainPeers"];
  readonly onLinkBroken: (pid: string) => void;
}

/** Opens a daemon's libprocess port, and decodes the messages for its core. */
export function openDaemonNode<Message extends NamedMessage>(
  { ip, port, advertiseIp, advertisePort, guardOrigin }: LibprocessListenOptions,
  handlers: LibprocessHandlers<Message>,
  peerLog: ThrottledLog,
  refusal: (socket: Socket) => string | undefined,
): Promise<LibprocessNode> {
  return openLibprocessNode({
    host: ip,
    port,
    advertiseIp,
    ...(advertisePort === undefined ? {} : { advertisePort }),
    listener: handlers.listener,
    guard: guardOrigin && originGuard(guardOrigin),
    refusal,
    knows: (id) => handlers.isProcess(id) || handlers.isAuthenticationProcess(id),
    isFromFramework: handlers.isFromFramework,
    onMessage: (message) => {
      const { from, to, name, body } = message;
      if (handlers.isAuthenticationProcess(to)) return handlers.onAuthenticationMessage(message);
      const decoded = decodeInternal<Message>(handlers.messageNames, name, body);
      if ("message" in decoded) handlers.onMessage(from, decoded.message, to);
      else peerLog.write(hostOfPid(from), `Dropped a message from ${from}: ${decoded.dropped}`);
    },
    sourceFor: handlers.sourceFor,
    plainPeers: handlers.plainPeers,
    onLinkBroken: handlers.onLinkBroken,
    onNote: (message, peer) => peerLog.write(peer, message),
  });
}
