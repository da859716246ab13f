import { setMaxListeners } from "node:events";
import { openUrl, type OpenUrlOptions } from "../http/open-url.ts";

type ProbeOptions = Pick<OpenUrlOptions, "tls" | "signal">;

const probeTimeoutMs = 4_000;

/**
 * Asks all masters concurrently, without credentials, and returns the URL of a leader that confirms its own leadership.
 * @throws an error with the reason of each master
 */
export function findLeader(urls: readonly string[], options: ProbeOptions): Promise<string> {
  return firstResult(urls, options, async (url, probeOptions) => {
    const leader = await leaderNamedBy(url, probeOptions);
    if (leader === url) return leader;
    // A standby names a dead leader until that leader's ZooKeeper session expires.
    const confirmed = await leaderNamedBy(leader, probeOptions).catch((error: Error) => {
      throw new Error(`its leader ${leader} is unavailable: ${error.message}`);
    });
    if (confirmed !== leader) throw new Error("the leader is changing");
    return leader;
  });
}

/** Returns the URL of the first server that responds to a GET of `path` without a server error. @throws if there is none */
export function findResponding(urls: readonly string[], path: string, options: ProbeOptions): Promise<string> {
  return firstResult(urls, options, (url, probeOptions) => locationOf(url + path, probeOptions).then(() => url));
}

async function firstResult(
  urls: readonly string[],
  { tls, signal }: ProbeOptions,
  probe: (url: string, options: ProbeOptions) => Promise<string>,
): Promise<string> {
  signal?.throwIfAborted();
  const probes = new AbortController();
  setMaxListeners(0, probes.signal);
  const abort = (): void => probes.abort();
  const timer = setTimeout(abort, probeTimeoutMs);
  signal?.addEventListener("abort", abort);
  try {
    return await Promise.any(urls.map((url) => probe(url, { tls, signal: probes.signal })));
  } catch (cause) {
    const reasons = (cause as AggregateError).errors.map(({ message }: Error, index) => `${urls[index]}: ${message}`);
    throw new Error(reasons.join("; "), { cause });
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
    abort();
  }
}

async function leaderNamedBy(url: string, options: ProbeOptions): Promise<string> {
  const location = await locationOf(`${url}/redirect`, options);
  if (location === undefined || !URL.canParse(location, url)) throw new Error("the server is not a Mesos master");
  // The scheme stays, so that credentials for an HTTPS server never go to a plain one.
  return `${new URL(url).protocol}//${new URL(location, url).host}`;
}

async function locationOf(url: string, options: ProbeOptions): Promise<string | undefined> {
  const response = await openUrl(url, { ...options, maxRedirects: 0 }).catch((error: unknown) => {
    throw options.signal?.aborted ? new Error(`no response within ${probeTimeoutMs / 1_000} s`) : error;
  });
  response.on("error", () => {}).destroy();
  if ((response.statusCode ?? 0) >= 500) throw new Error("no leader is elected");
  return response.headers.location;
}
