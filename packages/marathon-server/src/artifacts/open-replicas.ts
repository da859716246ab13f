import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import type { RequestListener } from "node:http";
import type { MarathonOptions } from "../marathon-options.ts";
import { LocalReplica } from "./local-replica.ts";
import { RemoteReplica, servePeer } from "./peer-protocol.ts";
import { repeat } from "./repeat.ts";
import type { Replica } from "./replica.ts";

/** A scrub reads only the metadata of unchanged files. */
const scrubIntervalMs = 30_000;

export interface Replicas {
  readonly local: LocalReplica;
  /** The other replicas, whether or not they respond. A replica is the same object in every call. */
  readonly peers: () => readonly Replica[];
}

/** Opens the part of the artifact store that runs on standbys too. Returns undefined if the store is disabled. */
export function openReplicas(
  { artifacts, secrets, log }: Pick<MarathonOptions, "artifacts" | "secrets" | "log">,
  ownAddress: () => string,
): (Replicas & { readonly listener: RequestListener | undefined; readonly close: () => void }) | undefined {
  if (!artifacts) return undefined;
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  let remotes = new Map<string, RemoteReplica>();
  const listedAddress = (): string => [...remotes.values()].find(({ isSelf }) => isSelf)?.address ?? ownAddress();
  const local = new LocalReplica(artifacts.directory, listedAddress, log);
  const identity = artifacts.peers && secrets && { box: secrets, id: randomUUID() };
  void repeat(
    () => local.scrub(stop.signal),
    () => scrubIntervalMs,
    stop.signal,
    log,
  );
  return {
    local,
    peers() {
      if (!identity) return [];
      remotes = new Map(
        artifacts.peers?.().map((url) => [url, remotes.get(url) ?? new RemoteReplica(url, identity, stop.signal)]),
      );
      return [...remotes.values()].filter(({ isSelf, address }) => !isSelf && address !== local.address);
    },
    listener: identity && ((request, response) => void servePeer(local, identity, request, response)),
    close: () => stop.abort(),
  };
}
