import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { request } from "node:http";
import { json } from "node:stream/consumers";

/** Machine N has the address 10.0.0.N, like agent N of the fake master, and the subnet 10.89.N.0. */
export function machineNetwork(number, { count = 2, prefixLength = 24, ...fields } = {}) {
  const machines = Array.from({ length: count }, (_, index) => ({
    name: `m${index + 1}`,
    ip: `10.0.0.${index + 1}`,
    subnet: `10.89.${index + 1}.0/${prefixLength}`,
  }));
  const { subnet } = machines[number - 1];
  const devices = { mtu: 1420, bridge: "mesh0", link: "link0" };
  return { range: "10.89.0.0/16", subnet, ...devices, leaseSocket: "", isolation: true, isReady: true, machines, ...fields };
}

export function leaseRequest(id, networks, fields = {}) {
  return { owner: "/agent", endpointId: id, networks, isInternal: false, mappedPorts: [], ...fields };
}

export async function callSocket(socketPath, method, path, body) {
  const response = await new Promise((resolve, reject) => {
    request({ socketPath, method, path, agent: false }, resolve)
      .on("error", reject)
      .end(typeof body === "object" ? JSON.stringify(body) : body);
  });
  return { status: response.statusCode, body: await json(response) };
}

export function tempDir() {
  const dir = mkdtempSync(join(tmpdir(), "dns-server-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}
