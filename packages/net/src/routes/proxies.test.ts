import { once } from "node:events";
import { createServer, get } from "node:https";
import { type AddressInfo, connect } from "node:net";
import type { TLSSocket } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { testPem } from "../../../../tests/support/test-certificates.ts";
import { overSocket } from "./proxies.ts";

async function send(rejectUnauthorized: boolean, signal = new AbortController().signal) {
  const pem = testPem(["localhost"]);
  const server = createServer({ key: pem, cert: pem }, (_, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await once(socket, "connect");
  let hadHandshake = false;
  const sent = get("https://localhost", overSocket({ socket, rejectUnauthorized }, signal));
  sent.on("socket", (secure: TLSSocket) => (hadHandshake = secure.getPeerFinished() !== undefined));
  return [(await once(sent, "response"))[0].resume().statusCode, hadHandshake];
}

test("a request gets its socket after the handshake, or the reason why that failed", async () => {
  expect(await send(false)).toEqual([200, true]);
  await expect(send(true)).rejects.toThrow("certificate");
  await expect(send(false, AbortSignal.abort())).rejects.toThrow("aborted");
});
