// An administrator's app without an image, and HTTP load from the laptop.
import { readFileSync } from "node:fs";
import { eventually } from "../support/eventually.ts";
import type { Program } from "../support/program.ts";
import { addressOf, type Name, on, poll } from "./cluster.ts";

/** Each instance responds with its machine's name and the value of a secret. */
export const web = {
  id: "/web",
  cmd: `echo "daemon off; pid nginx.pid; events {} http { access_log off;
    server { listen $PORT0; return 200 '$(hostname) $GREETING'; } }" > nginx.conf; exec /usr/sbin/nginx -e stderr -p . -c nginx.conf`,
  instances: 3,
  cpus: 0.1,
  mem: 64,
  portDefinitions: [{ port: 0, clusterPort: 80 }],
  constraints: [["hostname", "UNIQUE"]],
  secrets: { greeting: { source: "greeting" } },
  env: { GREETING: { secret: "greeting" } },
  healthChecks: [{ protocol: "HTTP", path: "/", intervalSeconds: 2, timeoutSeconds: 1, maxConsecutiveFailures: 30 }],
  expose: { host: "web.test" },
};

/** Waits until 30 requests in a row succeed, and reach exactly the instances on the given machines. */
export async function expectResponses(client: Name, address: string, instances: readonly Name[]): Promise<void> {
  const headers = "-H 'Host: web.test' -H 'Connection: close'";
  const requests = `curl -fsS --fail-early --max-time 5 -w '\\n' ${headers} "http://${address}/[1-30]"`;
  const responses = async (): Promise<string[]> => [...new Set((await on[client].run(requests)).trim().split("\n"))].sort();
  await poll(responses).toEqual(instances.map((name) => `${name} hello`).sort());
}

export const expectServed = (proxy: Name, ...instances: readonly Name[]): Promise<void> =>
  expectResponses("laptop", addressOf(proxy), instances);

/** Starts http-load.mjs on the laptop, and waits for its first responses. */
export async function startLoad(host: string, ...proxies: readonly Name[]): Promise<Program> {
  on.laptop.write("http-load.mjs", readFileSync(`${import.meta.dirname}/http-load.mjs`));
  const load = on.laptop.start(`exec timeout 600 node http-load.mjs ${host} ${proxies.map(addressOf).join(" ")}`);
  await eventually("the load has started", () => requestsOf(load).length >= 50);
  return load;
}

export function requestsOf(load: Program): { startedMs: number; durationMs: number; outcome: string }[] {
  return [...load.output().matchAll(/^(\d+) (\d+) (\S+)\n/gm)].map(([, startedMs, durationMs, outcome = ""]) => ({
    startedMs: Number(startedMs),
    durationMs: Number(durationMs),
    outcome,
  }));
}
