/** Pebble, the ACME test server, on loopback. It resolves every name with a DNS server of the test. */
import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { decode, encode, type Packet, streamDecode, streamEncode } from "dns-packet";
import { eventually } from "./eventually.ts";
import { freePorts } from "./scratch.ts";
import { testCa, testPem } from "./test-certificates.ts";

/** @param challengePort the port on 127.0.0.1 that receives the HTTP-01 challenges for all names */
export async function startPebble(dir: string, challengePort: number, validitySeconds: number) {
  const [port, managementPort, tlsPort, dnsPort] = await freePorts(4);
  const zoneDir = join(dir, "zone");
  mkdirSync(zoneDir);
  const respond = ({ id, questions = [] }: Packet): Packet => {
    const answers = questions.flatMap(({ type, name }) => {
      const file = join(zoneDir, `${name}.`);
      if (type === "TXT" && existsSync(file)) return [{ type, name, data: readFileSync(file, "utf8") }];
      return type === "A" ? [{ type, name, data: "127.0.0.1" }] : [];
    });
    return { type: "response", id, questions, answers };
  };
  const dns = createSocket("udp4", (message, from) => dns.send(encode(respond(decode(message))), from.port, from.address));
  await once(dns.bind(dnsPort, "127.0.0.1"), "listening");
  // Newer versions of Pebble use TCP.
  const tcpDns = createServer((socket) =>
    socket.on("error", () => {}).once("data", (query) => socket.end(streamEncode(respond(streamDecode(query))))),
  );
  await once(tcpDns.listen(dnsPort, "127.0.0.1"), "listening");
  const [identity = "", caFile = "", config = ""] = ["pebble.pem", "pebble-ca.pem", "pebble.json"].map((name) => join(dir, name));
  writeFileSync(identity, testPem(["127.0.0.1", "acme.test"]));
  writeFileSync(caFile, testCa.certificate);
  const pebble = {
    listenAddress: `127.0.0.1:${port}`,
    managementListenAddress: `127.0.0.1:${managementPort}`,
    certificate: identity,
    privateKey: identity,
    httpPort: challengePort,
    tlsPort,
    certificateValidityPeriod: validitySeconds,
    profiles: { default: { description: "test", validityPeriod: validitySeconds } },
    retryAfter: { authz: 1, order: 1 },
  };
  writeFileSync(config, JSON.stringify({ pebble }));
  // By default, Pebble sleeps before a validation and reuses authorizations at random. It keeps rejecting some nonces.
  const env = { PATH: process.env.PATH, PEBBLE_VA_NOSLEEP: "1", PEBBLE_AUTHZREUSE: "0" };
  const child = spawn("pebble", ["-config", config, "-dnsserver", `127.0.0.1:${dnsPort}`], { env });
  const exited = once(child, "exit");
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (log += String(chunk)));
  const stop = async (): Promise<void> => {
    child.kill();
    dns.close();
    tcpDns.close();
    await exited;
  };
  const fetchRoot = (): Promise<string> =>
    new Promise((resolve, reject) => {
      const url = `https://127.0.0.1:${managementPort}/roots/0`;
      get(url, { ca: testCa.certificate, agent: false }, (response) => resolve(text(response))).on("error", reject);
    });
  const root = await eventually(() => `Pebble listens:\n${log}`, fetchRoot, 60_000).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return {
    /** The CA of the certificates that Pebble issues. */
    root,
    dnsPort,
    /** Each file is a TXT record. Its name is the DNS name with a trailing dot. */
    zoneDir,
    accounts: (): number => log.match(/accounts in memory/g)?.length ?? 0,
    marathonFlags: [
      "--acme_directory",
      `https://127.0.0.1:${port}/dir`,
      "--acme_ca_file",
      caFile,
      "--acme_email",
      "ops@example.com",
    ],
    orders: (): number => log.match(/Added order /g)?.length ?? 0,
    stop,
  };
}
