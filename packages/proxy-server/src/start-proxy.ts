import type { Log } from "@mesolite/runtime";
import { type Daemon, startServer } from "@mesolite/service";
import type { ProxyExtension } from "./extension.ts";
import type { ProxyFlags } from "./flags.ts";

/** @throws StartError */
export function startProxy(flags: ProxyFlags, log: Log): Promise<Daemon> {
  return startServer({ name: "proxy", subject: "The proxy", tls: { listens: false }, log }, async (server) => {
    const extensions: ProxyExtension[] = [];

    const address = { host: flags.ip, port: flags.port, flags: { address: "--ip", port: "--port" } };
    const port = await server.listenHttp(address, (request, response) => {
      const handler = extensions.find(({ adminRoutes }) => adminRoutes?.[request.url ?? ""]);
      response.writeHead(handler ? 403 : 404).end();
    });
    return { url: `http://${flags.ip}:${port}` };
  });
}
