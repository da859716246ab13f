/**
 * A direct port is claimed like a port of the proxies, so the same policies and conflicts apply, and no agent has to offer it. The
 * container engine opens it, which preserves the addresses of the clients.
 */
import { type Exposure, isLoopbackAddress, type ListenPorts } from "@mesolite/api";
import type { App } from "../app/app.ts";
import { exposuresOf, listenOf } from "./exposures.ts";

export function directExposuresOf(app: Pick<App, "expose">): readonly Exposure[] {
  return exposuresOf(app).filter(({ direct }) => direct);
}

/** Docker relays IPv6 and loopback connections from a private address, and starts a process for each port of a range. */
export function canBeDirect({ address, lastPort, mode }: ListenPorts): boolean {
  return lastPort === undefined && mode !== "http" && !address?.includes(":") && !isLoopbackAddress(address);
}

/** Returns the constraints that direct ports imply: one instance on an agent, which must have their address. */
export function directConstraintsOf(app: Pick<App, "expose" | "onEveryAgent">): readonly (readonly string[])[] {
  return directExposuresOf(app).flatMap((exposure) => {
    const address = listenOf(exposure)?.address;
    return [...(app.onEveryAgent ? [] : [["hostname", "UNIQUE"]]), ...(address ? [["hostname", "IS", address]] : [])];
  });
}
