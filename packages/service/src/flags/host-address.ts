import { lookupService } from "node:dns/promises";
import { hostname } from "node:os";
import { advertisedIp, isAnyAddress } from "@mesolite/net";
import { StartError } from "../lifecycle/daemon.ts";

/** Where a daemon of the mesos kind listens and what it tells others. */
export interface HostAddress {
  readonly ip: string;
  readonly port: number;
  readonly advertiseIp: string;
  readonly advertisePort?: number;
  readonly hostname: string;
}

interface AddressFlags {
  readonly ip: string | undefined;
  readonly port: number;
  readonly advertise_ip: string | undefined;
  readonly advertise_port: number | undefined;
  readonly hostname: string | undefined;
  readonly hostname_lookup: boolean;
}

/**
 * --ip, --port, --advertise_ip, --advertise_port, --hostname, --[no-]hostname_lookup. An any-address is never told to others.
 * @param towards host of the master, for agents: the route to it decides which of several addresses is told
 */
export async function hostAddress(flags: AddressFlags, program: string, towards?: string): Promise<HostAddress> {
  const ip = flags.ip ?? "0.0.0.0";
  // Whoever has an empty file or variable there may have meant to be private.
  if (ip === "") throw new StartError(`${program}: --ip is empty: specify an address, or 0.0.0.0 for all interfaces`);
  const advertisePort = flags.advertise_port;
  let advertiseIp: string;
  try {
    advertiseIp = flags.advertise_ip ?? (await advertisedIp(ip, towards));
  } catch {
    throw new StartError(`${program}: --ip=${ip}: expected an address of this machine, or 0.0.0.0 for all interfaces`);
  }
  if (isAnyAddress(advertiseIp))
    throw new StartError(`${program}: --advertise_ip=${advertiseIp}: expected an address that other hosts can reach`);
  const name = flags.hostname || (flags.hostname_lookup ? await lookUpName(advertiseIp) : advertiseIp);
  return {
    ip,
    port: flags.port,
    advertiseIp,
    ...(advertisePort === undefined ? {} : { advertisePort }),
    hostname: name,
  };
}

async function lookUpName(ip: string): Promise<string> {
  try {
    return (await lookupService(ip, 0)).hostname;
  } catch {
    return hostname();
  }
}
