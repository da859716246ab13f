import type { Log } from "@mesolite/runtime";
import { type Daemon, startServer } from "@mesolite/service";
import type { StartOverrides } from "@mesolite/service/define-service";
import type { DnsFlags } from "./flags.ts";
import { DnsListeners } from "./transport/dns-listeners.ts";

/** @throws StartError */
export function startDns(flags: DnsFlags, log: Log, _overrides?: StartOverrides): Promise<Daemon> {
  return startServer({ name: "dns", subject: "The DNS server", tls: { listens: false }, log }, async (server) => {
    const listeners = new DnsListeners(() => undefined);
    server.onStop(() => listeners.close());
    for (const ip of flags.ip) await listeners.add(ip, flags.port);
    const address = { host: flags.http_ip, port: flags.http_port, flags: { address: "--http_ip", port: "--http_port" } };
    return { url: `http://${flags.http_ip}:${await server.listenHttp(address, (_request, response) => response.end())}` };
  });
}
