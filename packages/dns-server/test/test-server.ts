import { silentLog } from "@mesolite/runtime";
import { parseDaemonFlags } from "@mesolite/service/define-service";
import packet from "dns-packet";
import { expect, onTestFinished } from "vitest";
import { tempDir } from "../../host-network/test/network-fixtures.ts";
import { startDns } from "../src/server.ts";
import { dnsService } from "../src/service.ts";
import { DnsListeners } from "../src/transport/dns-listeners.ts";
import { queryOf, sendUdp, summaryOf } from "./dns-client.ts";

export const poll = (read) => expect.poll(read, { interval: 5, timeout: 20_000 });

export { tempDir };

export function flagsOf(given) {
  const argv = Object.entries(given).flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`));
  const outcome = parseDaemonFlags(dnsService, { program: "mesolite-dns", argv, env: {} });
  if (outcome.kind !== "flags") throw new Error(outcome.message);
  return outcome.flags;
}

/** Starts a server on loopback that changes nothing on the machine and never uses the machine's resolvers. */
export async function testServer(flags) {
  const logged = [];
  const log = { ...silentLog, warn: (line) => logged.push(line), error: (line) => logged.push(line) };
  const isolated = {
    ip: "127.0.0.1",
    port: 0,
    http_ip: "127.0.0.1",
    http_port: 0,
    vip_mode: "off",
    resolver_dir: "",
    resolv_conf: "/dev/null",
  };
  const daemon = await startDns(flagsOf({ ...isolated, ...flags }), log);
  onTestFinished(() => daemon.stop());
  return {
    ...daemon,
    logged,
    resolve: async (name, type) => summaryOf(await sendUdp(daemon.port, queryOf(name, type))),
    get: async (path) => (await fetch(daemon.url + path)).json(),
    statusOf: async (path) => (await fetch(daemon.url + path, { method: "HEAD" })).status,
  };
}

/** Starts a resolver on loopback. `respond` receives the decoded query, and returns the fields of the response or undefined. */
export async function mockResolver(respond) {
  const [listeners, queries] = [new DnsListeners(), []];
  const { port } = await listeners.add("127.0.0.1", 0, async (message, _client, transport) => {
    const query = { ...packet.decode(message), transport };
    queries.push(query);
    const fields = await respond(query);
    return fields && packet.encode({ type: "response", id: query.id, questions: query.questions, ...fields });
  });
  onTestFinished(() => listeners.close());
  return { address: "127.0.0.1", port, text: `127.0.0.1:${port}`, queries };
}

export function answering(data) {
  return ({ questions: [{ name }] }) => ({ answers: [{ type: "A", name, ttl: 30, data }] });
}
