import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:tls";
import { expect, test } from "vitest";
import { makeCa, makeCertificate, makeSuccessorCa } from "./make-certificates.ts";

const validity = { from: new Date(Date.now() - 60_000), until: new Date(Date.now() + 3_600_000) };
const successorOf = (ca) => makeSuccessorCa(ca, generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey, validity);

async function isAccepted(issuer, links, trusted) {
  const { certificate, key } = makeCertificate(issuer, { name: "server", hosts: ["127.0.0.1"], keyType: "ec", ...validity });
  const server = createServer({ cert: certificate + links.join(""), key }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const ca = trusted.map((one) => one.certificate).join("");
  const socket = connect({ host: "127.0.0.1", port: server.address().port, ca, rejectUnauthorized: false });
  await once(socket, "secureConnect");
  socket.destroy();
  server.close();
  return socket.authorized;
}

test("a client accepts the successors of its CA, but no predecessor", async () => {
  const first = makeCa({ name: "Test CA", ...validity });
  const second = successorOf(first);
  const third = successorOf(second);
  for (const trusted of [[first], [second], [third], [second, third]])
    expect(await isAccepted(third, [third.link, second.link], trusted)).toBe(true);
  expect(await isAccepted(first, [], [second, first])).toBe(true);
  expect(await isAccepted(second, [second.link], [third])).toBe(false);
  expect(await isAccepted(third, [], [second])).toBe(false);
});
