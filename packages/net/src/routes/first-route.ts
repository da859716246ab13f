import type { Socket } from "node:net";
import type { Dial } from "../tls/tls-settings.ts";

/** A route has reached the cluster, which reports that the destination is unavailable. No other route would do better. */
export class DestinationError extends Error {
  readonly code: string;

  constructor(message: string, code: string) {
    super(message);
    this.code = code;
  }
}

/**
 * Combines routes, as Happy Eyeballs does for addresses. Each starts when another has failed, or after the previous one's head start.
 * The one that connects first is tried first the next time.
 */
export function firstRoute(routes: readonly Dial[], headStartMs: number): Dial {
  let order = routes;
  return (to, signal) =>
    new Promise<Socket>((resolve, reject) => {
      const [waiting, errors, finished] = [[...order], new Map<Dial, Error>(), new AbortController()];
      let timer: NodeJS.Timeout | undefined;
      const finish = (): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", cancel);
        finished.abort();
      };
      const fail = (error: Error): void => {
        finish();
        reject(error);
      };
      const cancel = (): void => fail(signal.reason as Error);
      const startNext = async (): Promise<void> => {
        const route = finished.signal.aborted ? undefined : waiting.shift();
        if (!route) return;
        clearTimeout(timer);
        timer = setTimeout(() => void startNext(), headStartMs);
        try {
          const socket = await route(to, finished.signal);
          if (finished.signal.aborted) return void socket.destroy();
          order = [...new Set([route, ...order])];
          finish();
          resolve(socket);
        } catch (error) {
          if (error instanceof DestinationError) fail(error);
          else if (errors.set(route, error as Error).size === routes.length) fail(errors.get(routes[0]!)!);
          else void startNext();
        }
      };
      signal.addEventListener("abort", cancel);
      if (signal.aborted) cancel();
      void startNext();
    });
}
