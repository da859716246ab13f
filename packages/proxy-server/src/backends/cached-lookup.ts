/** Resolves the host names of agents. `getaddrinfo` runs on four shared threads, so one call per connection would queue. */
import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";
import { callbackify } from "node:util";

const refreshMs = 10_000;
const maxHosts = 20_000;

interface Entry {
  addresses: Promise<LookupAddress[]>;
  refreshAtMs: number;
}

const entries = new Map<string, Entry>();

/** Known addresses are refreshed in the background, and stay in use while the resolver is down. */
function addressesOf(host: string): Promise<LookupAddress[]> {
  const known = entries.get(host);
  if (known && performance.now() < known.refreshAtMs) return known.addresses;
  const addresses = lookup(host, { all: true });
  const entry = known ?? { addresses, refreshAtMs: 0 };
  entry.refreshAtMs = Infinity;
  if (!known && entries.size >= maxHosts) entries.clear();
  entries.set(host, entry);
  void addresses
    .then(
      () => (entry.addresses = addresses),
      () => known ?? entries.delete(host),
    )
    .then(() => (entry.refreshAtMs = performance.now() + refreshMs));
  return entry.addresses;
}

const lookupAll = callbackify(addressesOf);

export const cachedLookup: LookupFunction = (host, options, callback) =>
  lookupAll(host, (error, addresses) => {
    if (error) callback(error, "");
    else if (options.all) callback(null, addresses);
    else callback(null, addresses[0]!.address, addresses[0]!.family);
  });
