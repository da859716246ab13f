/** Loads the addresses and machines of a cluster from `mesolite init`, concurrently with a command's own requests. */
import { type NamedMachine, setMachines } from "@mesolite/client";
import { openUrl, readResponseText } from "@mesolite/net";
import { type Context, contextProblem } from "../contexts/context.ts";

/** The longest time by which the request can delay a command. */
const timeoutMs = 3_000;
/** A watch learns of a new machine after this time. */
const maxAgeMs = 30_000;

let loading: Promise<unknown> | undefined;
/** A request to a server that the command has given up must not delay its exit. */
let request: AbortController | undefined;
let reload: { readonly atMs: number; run(): Promise<unknown> } | undefined;

/**
 * Never rejects. Without a response, the command shows addresses instead of names.
 * @param url Marathon's URL, with credentials
 * @param clusterId the expected cluster, if it is known
 */
export function loadAddresses(url: string, clusterId?: string): Promise<Context | undefined> {
  const run = (): Promise<Context | undefined> => {
    reload = { atMs: performance.now() + maxAgeMs, run };
    return fetchAddresses(url, clusterId);
  };
  const result = run();
  loading = result;
  return result;
}

/** Delays a response until the names of the machines are known, or have failed to load. */
export async function withMachinesLoaded<T>(request: Promise<T>): Promise<T> {
  const response = await request;
  if (reload && performance.now() >= reload.atMs) void reload.run();
  await loading;
  await loading; // Another server may have been asked in the meantime.
  return response;
}

async function fetchAddresses(url: string, clusterId: string | undefined): Promise<Context | undefined> {
  request?.abort();
  const own = (request = new AbortController());
  setTimeout(() => own.abort(), timeoutMs).unref();
  try {
    const response = await openUrl(`${url}/v2/cluster/addresses?machines=true`, { signal: own.signal, maxRedirects: 0 });
    const [status, text] = [response.statusCode, await readResponseText(response, 4_000_000)];
    const found = JSON.parse(text) as Context & { readonly machines?: readonly NamedMachine[] };
    if (status !== 200 || contextProblem(found) !== undefined) return undefined;
    if (clusterId !== undefined && found.clusterId !== clusterId) return undefined;
    if (found.machines) setMachines(found.machines, new URL(url).hostname);
    return found;
  } catch {
    return undefined;
  }
}
