import { lookupService } from "node:dns/promises";
import { hostname } from "node:os";
import { advertisedIp, isAnyAddress } from "@mesolite/net";
import { StartError } from "../lifecycle/daemon.ts";

/** The listen address and the advertised address of a master or an agent. */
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
 * Resolves --ip, --port, --advertise_ip, --advertise_port, --hostname and --[no-]hostname_lookup. A wildcard address is never
 * advertised.
 * @param masterHost for agents. The route to this host determines which of several local addresses is advertised
 */
export async function hostAddress(flags: AddressFlags, program: string, masterHost?: string): Promise<HostAddress> {
  const ip = flags.ip ?? "0.0.0.0";
  // Reject an empty value. It may come from an empty file or variable, and the operator may not intend to listen on all
  // interfaces.
  if (ip === "") throw new StartError(`${program}: --ip is empty: specify an address, or 0.0.0.0 for all interfaces`);
  const advertisePort = flags.advertise_port;
  let advertiseIp: string;
  try {
    advertiseIp = flags.advertise_ip ?? (await advertisedIp(ip, masterHost));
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
