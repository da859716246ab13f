import { type Result, err, ok } from "@mesolite/base";
import { clusterUrl } from "../tls/tls.ts";
import { tlsSettings } from "../tls/tls-settings.ts";
import { readMasterInfo } from "./read-master-info.ts";

/** Finds the master to talk to. */
export interface MasterLocator {
  /** Returns `http://host:port` of the leader or of a master that redirects to it, or undefined if there is no leader. */
  current(): string | undefined;
  /** Calls `onChange` after every change until `stop`. A fixed address never changes. */
  start(onChange: () => void): Promise<void>;
  stop(): void;
}

/** Watches the leader of an election group. `Membership` in the coordination package implements this interface. */
export interface LeaderWatch {
  watchLeader(onChange: (data: Uint8Array | undefined) => void): Promise<{ stop(): void }>;
}

export interface LocatorOptions {
  readonly readFile: (path: string) => string;
  /** Creates the leader watch for a `zk://` address. If this option is absent, such addresses are rejected. */
  readonly watchOf?: (url: string) => LeaderWatch;
}

const defaultPort = 5050;

/**
 * Parses `host:port`, `master@host:port` (the master's pid), `http(s)://host:port`, `zk://…`, or a `file://path` that contains
 * one of these. The error lists the accepted forms.
 */
export function masterLocator(text: string, options: LocatorOptions): Result<MasterLocator> {
  // Validate the TLS settings now. They determine the scheme of addresses that do not specify one, including the addresses that are
  // read from ZooKeeper later.
  const tls = tlsSettings(process.env);
  if (!tls.ok) return tls;
  if (text.startsWith("file://")) {
    const path = text.slice("file://".length);
    try {
      return masterLocator(options.readFile(path).trim(), options);
    } catch (error) {
      return err(`cannot read the master's address from ${path}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  if (text.startsWith("zk://")) {
    if (!options.watchOf) return err("zk:// addresses are not supported yet: give the master as host:port");
    return ok(groupLocator(options.watchOf(text)));
  }
  const match = /^(?:(https?):\/\/|master@)?(\[[\da-fA-F:]+\]|[^\s:/@]+)(?::(\d{1,5}))?\/?$/.exec(text);
  const port = Number(match?.[3] ?? defaultPort);
  if (!match || port > 65_535)
    return err(`expected the master as host:port, http://host:port, zk://… or file://…, got "${text}"`);
  const address = `${match[2]}:${port}`;
  const url = match[1] === undefined ? clusterUrl(address) : `${match[1]}://${address}`;
  return ok({ current: () => url, start: async () => {}, stop: () => {} });
}

/** Follows the leader of a group of masters. */
export function groupLocator(group: LeaderWatch): MasterLocator {
  let url: string | undefined;
  let watch: { stop(): void } | undefined;
  return {
    current: () => url,
    start: async (onChange) => {
      watch = await group.watchLeader((data) => {
        url = data && urlOf(data);
        onChange();
      });
    },
    stop: () => watch?.stop(),
  };
}

function urlOf(data: Uint8Array): string | undefined {
  const info = readMasterInfo(data);
  const host = info?.address?.ip ?? info?.address?.hostname ?? info?.hostname;
  return host === undefined ? undefined : clusterUrl(`${host}:${info?.address?.port ?? info?.port}`);
}
