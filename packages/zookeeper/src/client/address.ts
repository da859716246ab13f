import { type Result, err, ok } from "@mesolite/base";
import type { ServerAddress } from "../session/server-list.ts";
import { pathFault } from "./path.ts";

/** The servers of an ensemble, and the credentials to connect with. */
export interface ZooKeeperAddress {
  readonly servers: readonly ServerAddress[];
  /** The chroot for all of the client's paths, or "/" for none. */
  readonly path: string;
  /** "user:password" for the digest scheme. */
  readonly credentials: string | undefined;
}

const defaultPort = 2181;

/**
 * Parses `zk://user:password@host1:port1,host2:port2/path` as Mesos does. The defaults are port 2181, path "/" and no
 * credentials. Nothing is percent-decoded, and a password may contain "@" but not "/". The scheme is optional, as in ZooKeeper's
 * own clients. Errors never include the credentials.
 */
export function parseZooKeeperAddress(text: string): Result<ZooKeeperAddress> {
  const rest = text.startsWith("zk://") ? text.slice("zk://".length) : text;
  const scheme = /^[^]*?:\/\//.exec(rest)?.[0];
  if (scheme !== undefined) {
    const found = text === rest && !scheme.includes("@") ? `, not with ${JSON.stringify(scheme)}` : "";
    return err(`a ZooKeeper address must begin with zk:// (zk://host1:port1,host2:port2/path)${found}`);
  }
  const slash = rest.indexOf("/");
  const path = slash < 0 ? "/" : rest.slice(slash).replace(/(?<=.)\/$/, "");
  const fault = pathFault(path);
  if (fault) return err(`the path of a ZooKeeper address ${fault}: "${path}"`);
  const authority = slash < 0 ? rest : rest.slice(0, slash);
  const at = authority.lastIndexOf("@");
  const credentials = at < 0 ? undefined : authority.slice(0, at);
  if (credentials !== undefined && !/^[^:]+:/.test(credentials)) {
    return err("the part before @ in a ZooKeeper address must be user:password");
  }
  const servers: ServerAddress[] = [];
  for (const part of authority.slice(at + 1).split(",")) {
    const server = parseServer(part.trim());
    if (!server.ok) return server;
    servers.push(server.value);
  }
  return ok({ servers, path, credentials });
}

function parseServer(text: string): Result<ServerAddress> {
  const match = /^(?:\[([0-9a-f:.]+)\]|([^:[\]]+))(?::(\d+))?$/i.exec(text);
  const host = match?.[1] ?? match?.[2];
  if (!match || !host) return err(`"${text}" is not a valid ZooKeeper server; expected host or host:port`);
  const port = match[3] === undefined ? defaultPort : Number(match[3]);
  if (port < 1 || port > 65535) return err(`port ${match[3]} of "${text}" is not within 1-65535`);
  return ok({ host, port });
}
