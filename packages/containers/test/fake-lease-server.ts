import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import type { AddressLease, LeaseRequest } from "@mesolite/base";

/** The DNS server's lease socket, without a packet filter. */
export class FakeLeaseServer {
  readonly leases = new Map<string, AddressLease>();
  readonly started = new Set<string>();
  prefix = "10.89.1";
  isFull = false;
  #next = 10;
  readonly #server = createServer((request, response) => {
    const containerId = request.url?.split("/")[2] ?? "";
    const reply = (body: unknown, status = 200): void => void response.writeHead(status).end(JSON.stringify(body));
    if (request.method === "POST") this.started.add(containerId);
    if (request.method === "DELETE") this.leases.delete(containerId);
    if (request.method !== "PUT") return reply([...this.leases.values()]);
    if (this.isFull) return reply({ message: "the subnet is full" }, 507);
    void json(request).then((body) => {
      const n = this.#next++;
      const lease = { ...(body as LeaseRequest), containerId, address: `${this.prefix}.${n}`, macAddress: `02:aa:00:00:00:${n}` };
      this.leases.set(containerId, lease);
      reply(lease);
    });
  });

  async listen(path: string): Promise<void> {
    await once(this.#server.listen(path), "listening");
  }

  async close(): Promise<void> {
    await once(this.#server.close(), "close");
  }
}
