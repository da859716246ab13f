export const configPath = "/zookeeper/config";

/** One `server.ID=ADDRESS:ROLE;CLIENT_ADDRESS` line of an ensemble's dynamic configuration. */
export interface EnsembleServer {
  readonly id: number;
  /** `HOST:QUORUM_PORT:ELECTION_PORT`, with an IPv6 address in brackets. */
  readonly address: string;
  /** Only participants vote. */
  readonly role: "participant" | "observer";
  /** `HOST:PORT` of the client port without TLS, if the line has one. */
  readonly clientAddress?: string;
}

export interface EnsembleConfig {
  /** Sorted by ID. */
  readonly servers: readonly EnsembleServer[];
  /** The ID of the transaction that created this configuration, or 0 if the text has no version. */
  readonly version: bigint;
}

/** Parses /zookeeper/config or a dynamic configuration file. Other lines, such as groups and weights, are ignored. */
export function parseEnsembleConfig(text: string): EnsembleConfig {
  const lines = text.matchAll(/^server\.(\d+)=([^;\s]+?)(?::(participant|observer))?(?:;(\S+))?\r?$/gm);
  const servers = [...lines].map(([, id, address = "", role, clientAddress]): EnsembleServer => ({
    id: Number(id),
    address,
    role: role === "observer" ? "observer" : "participant",
    ...(clientAddress === undefined ? {} : { clientAddress }),
  }));
  const version = /^version=([0-9a-f]+)\r?$/m.exec(text)?.[1] ?? "0";
  return { servers: servers.sort((a, b) => a.id - b.id), version: BigInt(`0x${version}`) };
}

export function formatEnsembleServer({ id, address, role, clientAddress }: EnsembleServer): string {
  return `server.${id}=${address}:${role}${clientAddress === undefined ? "" : `;${clientAddress}`}`;
}
