/** The agent's side of the DNS server's lease socket. `LeaseRequest` describes the protocol. */
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type AddressLease, err, type LeaseRequest, ok, type Result } from "@mesolite/base";
import { within } from "../deadline.ts";
import { networkErrorText } from "../probe/network-error.ts";

/** The DNS server starts at the same time as the agent, and is restarted within seconds after a crash. */
const serverStartTimeoutMs = 60_000;
const requestTimeoutMs = 15_000;
const retryMs = 200;

interface LeaseError {
  /** 503 if there was no valid response. */
  readonly status: number;
  readonly message: string;
}

/** @param signal stops the retries, but not a request, so that a release cannot overtake it */
export async function acquireLease(
  socketPath: string,
  containerId: string,
  body: LeaseRequest,
  signal: AbortSignal,
): Promise<Result<AddressLease>> {
  const deadlineMs = performance.now() + serverStartTimeoutMs;
  for (;;) {
    const lease = await send<AddressLease>(socketPath, "PUT", `/leases/${containerId}`, body);
    if (lease.ok) return lease;
    if (lease.error.status !== 503 || signal.aborted || performance.now() >= deadlineMs)
      return err(`cannot get an address on the cluster network: ${lease.error.message}`);
    await sleep(retryMs);
  }
}

/** Returns false if the call must be repeated. */
export async function reportStarted(socketPath: string, containerId: string): Promise<boolean> {
  return isFinal(await send(socketPath, "POST", `/leases/${containerId}/started`));
}

/** Returns false if the call must be repeated. */
export async function releaseLease(socketPath: string, containerId: string): Promise<boolean> {
  return isFinal(await send(socketPath, "DELETE", `/leases/${containerId}`));
}

/** Returns undefined if the DNS server is unavailable. */
export async function listLeases(socketPath: string): Promise<readonly AddressLease[] | undefined> {
  const leases = await send<readonly AddressLease[]>(socketPath, "GET", "/leases");
  return leases.ok ? leases.value : undefined;
}

function isFinal(result: Result<unknown, LeaseError>): boolean {
  return result.ok || result.error.status === 404;
}

function send<T>(socketPath: string, method: string, path: string, body?: LeaseRequest): Promise<Result<T, LeaseError>> {
  return within(requestTimeoutMs, async (signal) => {
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        request({ socketPath, method, path, signal, agent: false, headers: { "content-type": "application/json" } }, resolve)
          .on("error", reject)
          .end(body && JSON.stringify(body)),
      );
      const { statusCode: status = 503 } = response;
      const value = JSON.parse((await text(response)) || "{}") as T & { readonly message?: string };
      return status < 300 ? ok(value) : err({ status, message: value.message ?? `status ${status}` });
    } catch (error) {
      const reason = signal.aborted ? "timed out" : networkErrorText(error);
      const message = `the DNS server of this machine does not respond at ${socketPath} (${reason}); check that it is running`;
      return err({ status: 503, message });
    }
  });
}
