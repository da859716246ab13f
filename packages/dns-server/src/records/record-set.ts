export interface SrvRecord {
  readonly target: string;
  readonly port: number;
  readonly weight: number;
  /** The addresses of the target, for the additional section. */
  readonly addresses: readonly string[];
}

/** Records until when clients may have cached an answer. Draining waits for that time. */
export interface CacheLease {
  cachedUntilMs: number;
}

/** The records of one name. Their order has no meaning, and responses shuffle the arrays in place. */
export interface RecordSet {
  readonly ipv4: string[];
  readonly ipv6: string[];
  readonly srv: SrvRecord[];
  /** An IPv4 address that precedes the others, and may be among them. */
  readonly first?: string | undefined;
  readonly ptr?: string;
  /** The leases that an answer with these records extends. */
  readonly leases: readonly CacheLease[];
}

/** `absent`: the name does not exist. `unknown`: the data that would decide has not arrived yet. */
export type Lookup = RecordSet | "absent" | "unknown";

export interface Soa {
  readonly mname: string;
  readonly rname: string;
  readonly refresh: number;
  readonly retry: number;
  readonly expire: number;
  readonly minimum: number;
}

export interface Zone {
  readonly domain: string;
  readonly ttlSeconds: number;
  /** The TTL of the SOA record in a response without records. */
  readonly negativeTtlSeconds: number;
  /** Whether responses deviate from the DNS standard in the way that those of mesos-dns do. */
  readonly isMesosDns?: boolean;
  /** Whether a name counts as absent even while the server is catching up after its start. */
  readonly neverWaits?: boolean;
  /** @param name in lower case and relative to `domain`, never empty */
  lookup(name: string): Lookup;
}

/** A name that exists but has no records, such as the parent of other names. */
export const noRecords: RecordSet = { ipv4: [], ipv6: [], srv: [], leases: [] };

/** More records than a response of 64 KB can hold. The limit bounds the work for one query. */
export const maxRecordsPerName = 4_096;

/** Returns the distinct addresses as records. */
export function addressRecords(addresses: Iterable<string>, leases: readonly CacheLease[] = []): RecordSet {
  const distinct = new Set<string>();
  for (const address of addresses) if (distinct.add(address).size === maxRecordsPerName) break;
  const [ipv4, ipv6]: [string[], string[]] = [[], []];
  for (const address of distinct) (address.includes(":") ? ipv6 : ipv4).push(address);
  return { ipv4, ipv6, srv: [], leases };
}

/** Returns one record for each distinct target and port. */
export function srvRecords(records: Iterable<SrvRecord>, leases: readonly CacheLease[] = []): RecordSet {
  const distinct = new Map<string, SrvRecord>();
  for (const record of records) if (distinct.set(`${record.target}:${record.port}`, record).size === maxRecordsPerName) break;
  return { ipv4: [], ipv6: [], srv: [...distinct.values()], leases };
}

export function hasRecords({ ipv4, ipv6, srv, first }: RecordSet): boolean {
  return ipv4.length + ipv6.length + srv.length > 0 || first !== undefined;
}

/** Combines the records of a name that has several meanings. */
export function mergeRecords(first: RecordSet | undefined, second: RecordSet | undefined): RecordSet | undefined {
  if (!first || !second) return first ?? second;
  if (!hasRecords(first) || !hasRecords(second)) return hasRecords(first) ? first : second;
  const addresses = addressRecords([...first.ipv4, ...first.ipv6, ...second.ipv4, ...second.ipv6]);
  return {
    ...addresses,
    first: first.first ?? second.first,
    srv: srvRecords([...first.srv, ...second.srv]).srv,
    leases: [...first.leases, ...second.leases],
  };
}
