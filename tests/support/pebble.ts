/** Pebble, the ACME test server, on loopback. It resolves every name with a DNS server of the test. */
import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { decode, encode } from "dns-packet";
import { eventually } from "./eventually.ts";
import { freePorts } from "./scratch.ts";
import { testCa, testPem } from "./test-certificates.ts";

/** @param challengePort the port on 127.0.0.1 that receives the HTTP-01 challenges for all names */
export async function startPebble(dir: string, challengePort: number, validitySeconds: number) {
  const dns = createSocket("udp4", (message, from) => {
    const { id, questions = [] } = decode(message);
    const answers = questions.flatMap(({ type, name }) => (type === "A" ? [{ type, name, data: "127.0.0.1" }] : []));
    dns.send(encode({ type: "response", id, questions, answers }), from.port, from.address);
  }).bind(0, "127.0.0.1");
  await once(dns, "listening");
  const [port, managementPort, tlsPort] = await freePorts(3);
  const [identity = "", caFile = "", config = ""] = ["pebble.pem", "pebble-ca.pem", "pebble.json"].map((name) => join(dir, name));
  writeFileSync(identity, testPem(["127.0.0.1"]));
  writeFileSync(caFile, testCa.certificate);
  const pebble = {
    listenAddress: `127.0.0.1:${port}`,
    managementListenAddress: `127.0.0.1:${managementPort}`,
    certificate: identity,
    privateKey: identity,
    httpPort: challengePort,
    tlsPort,
    certificateValidityPeriod: validitySeconds,
  };
  writeFileSync(config, JSON.stringify({ pebble }));
  // By default, Pebble sleeps before a validation and reuses authorizations at random. It keeps rejecting some nonces.
  const env = { PEBBLE_VA_NOSLEEP: "1", PEBBLE_AUTHZREUSE: "0" };
  const child = spawn("/usr/bin/pebble", ["-config", config, "-dnsserver", `127.0.0.1:${dns.address().port}`], { env });
  const exited = once(child, "exit");
  let log = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (log += String(chunk)));
  const stop = async (): Promise<void> => {
    child.kill();
    dns.close();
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
