/**
 * Requests that start before the main script has loaded. This file does not import the API client, so that the first screen does
 * not have to wait for that code to load.
 */

export interface Prefetched {
  readonly status: number;
  readonly text: string;
}

const pending = new Map<string, Promise<Prefetched>>();

/** Starts a GET request. It sets no headers, so that it matches a `<link rel="preload">` of the page. */
export function prefetch(url: string): Promise<Prefetched> {
  const result = fetch(url).then(async (response) => ({ status: response.status, text: await response.text() }));
  pending.set(url, result);
  result.catch(() => undefined); // The caller of `takePrefetched` handles the error.
  return result;
}

/** Returns and removes the prefetched response for a URL, so that each response is used only once. */
export function takePrefetched(url: string): Promise<Prefetched> | undefined {
  const result = pending.get(url);
  pending.delete(url);
  return result;
}
