import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, createServer } from "node:tls";
import { makeCa } from "@mesolite/net/make-certificates";
import { expect, onTestFinished, test } from "vitest";
import { writeCertificates } from "./certs.ts";

function emptyDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-certs-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  return dir;
}

const now = Date.parse("2026-05-04T00:00:00Z");

test("creates a CA and a certificate for each daemon, readable only by the owner", () => {
  const dir = join(emptyDirectory(), "new");
  const text = writeCertificates({ dir, hosts: ["node1.lab", "10.0.0.5"], days: 30 }, now);
  expect(text).toContain("until 2026-06-03");
  expect(text).toContain(`. ${dir}/master.env; mesos-master`);
  const certificate = (name: string) => new X509Certificate(readFileSync(join(dir, name)));
  const authority = certificate("ca.pem");
  for (const name of ["master.pem", "agent.pem", "marathon.pem", "you.pem"]) {
    expect(certificate(name).verify(authority.publicKey)).toBe(true);
    expect(certificate(name).checkHost("node1.lab")).toBe(name === "you.pem" ? undefined : "node1.lab");
  }
  expect(certificate("agent.pem").checkIP("127.0.0.64")).toBe("127.0.0.64");
  expect(readdirSync(dir).filter((name) => (statSync(join(dir, name)).mode & 0o077) !== 0)).toEqual([]);
});

test("a second run renews the certificates and keeps the CA", () => {
  const dir = emptyDirectory();
  writeCertificates({ dir, hosts: [], days: 30 }, now);
  const read = (name: string) => readFileSync(join(dir, name), "utf8");
  const [authority, master] = [read("ca.pem"), read("master.pem")];
  expect(writeCertificates({ dir, hosts: ["a"], days: 60 }, now)).toMatch(
    /^Renewed the certificates in .* until 2026-07-03\. Running daemons .* without a restart/,
  );
  expect(read("ca.pem")).toBe(authority);
  expect(read("master.pem")).not.toBe(master);
});

test("does not overwrite unrelated files, and rejects a host with a port", () => {
  const dir = emptyDirectory();
  expect(() => writeCertificates({ dir, hosts: ["a:5050"], days: 1 }, now)).toThrow(
    /^--host a:5050: expected a host name or IP address/,
  );
  writeFileSync(join(dir, "master.pem"), "mine");
  expect(() => writeCertificates({ dir, hosts: [], days: 1 }, now)).toThrow(
    /contains master\.pem, which this command did not create/,
  );
  expect(() => writeCertificates({ dir: "/proc/nowhere", hosts: [], days: 1 }, now)).toThrow(/^Cannot write certificates to/);
  expect(readdirSync(dir)).toEqual(["master.pem"]);
});

test.each(["a new CA", "the EC CA of an earlier release"])(
  "certificates work with the default ciphers of libmesos: %s",
  async (kind) => {
    const dir = emptyDirectory();
    if (kind !== "a new CA") {
      const old = makeCa({ name: "old", from: new Date(0), until: new Date(Date.now() + 86_400_000), keyType: "ec" });
      writeFileSync(join(dir, "ca.pem"), old.certificate);
      writeFileSync(join(dir, "ca.key"), old.key);
    }
    writeCertificates({ dir, hosts: [], days: 1 }, Date.now());
    const [cert, key, ca] = ["master.pem", "master.key", "ca.pem"].map((name) => readFileSync(join(dir, name)));
    const server = createServer({ cert, key }, (socket) => socket.end());
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const client = connect({ host: "127.0.0.1", port, ca, maxVersion: "TLSv1.2", ciphers: "AES128-SHA:AES256-SHA" }).resume();
    await once(client, "secureConnect");
    expect(client.getCipher().name).toMatch(/^AES\d+-SHA$/);
  },
);
