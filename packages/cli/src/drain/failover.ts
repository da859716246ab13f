/** A drain or a rebalance can take a long time, so it must outlast a failover of the master or Marathon. */
import type { Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { ClientError } from "@mesolite/client";
import { accessErrorText } from "../cluster/request.ts";
import { CommandError } from "../report.ts";
import { print } from "../terminal/print.ts";

/** The server did not respond, or has no leader. */
export class UnavailableError extends CommandError {}

const retryIntervalMs = 500;
/** An election takes seconds, and a restart of a daemon rarely more than a minute. */
const failoverTimeoutMs = 120_000;

export function isTransient({ code, status }: ClientError): boolean {
  return code === "unreachable" || code === "timeout" || (status >= 502 && status <= 504);
}

/** @throws UnavailableError instead of a transient `ClientError` */
export async function unlessUnavailable<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof ClientError && isTransient(error))) throw error;
    throw new UnavailableError(accessErrorText(error, error.server) ?? error.message);
  }
}

/** Repeats an idempotent request while the server is unavailable. @throws UnavailableError after the timeout */
export async function acrossFailover<T>(
  server: string,
  request: () => Promise<T>,
  notices: Writable = process.stdout,
): Promise<T> {
  const deadlineMs = Date.now() + failoverTimeoutMs;
  for (let attempt = 0; ; attempt++) {
    try {
      return await unlessUnavailable(request());
    } catch (error) {
      if (!(error instanceof UnavailableError) || Date.now() >= deadlineMs) throw error;
      if (attempt === 0) await print(`  ${server} is unavailable; retrying\n`, notices);
      await sleep(retryIntervalMs);
    }
  }
}
