import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createSecureContext, createServer } from "node:tls";
import { makeCa, makeCertificate } from "@mesolite/net/make-certificates";
import { expect, onTestFinished, test, vi } from "vitest";
import { connectResuming } from "./connect-resuming.ts";

test("a session is resumed until it is old, or its certificate has expired or been replaced", async () => {
  const [host, nowMs, dayMs] = ["127.0.0.1", Date.now(), 86_400_000];
  const options = { name: "test", from: new Date(nowMs - dayMs), until: new Date(nowMs + dayMs), keyType: "ec" } as const;
  const ca = makeCa(options);
  const signedBy = (authority: typeof ca) => {
    const { certificate, key } = makeCertificate(authority, { ...options, name: "server", hosts: [host] });
    return { cert: certificate, key };
  };
  const server = createServer(signedBy(ca), (socket) => socket.on("error", () => {}).end("hello"));
  await once(server.listen(0, host), "listening");
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => {
    server.close();
    vi.useRealTimers();
  });
  const context = createSecureContext({ ca: ca.certificate });
  const resumesAt = async (offsetMs: number): Promise<boolean> => {
    vi.setSystemTime(nowMs + offsetMs);
    const socket = connectResuming({ host, port: (server.address() as AddressInfo).port }, context);
    await once(socket, "secureConnect");
    const isReused = socket.isSessionReused();
    await once(socket.resume(), "close");
    return isReused;
  };
  const results: boolean[] = [];
  for (const offsetMs of [0, 1, 2, 60_000, dayMs - 5_000, dayMs, 0]) results.push(await resumesAt(offsetMs));
  expect(results).toEqual([false, true, true, false, false, false, false]);
  server.setSecureContext(signedBy(makeCa(options)));
  await expect(resumesAt(1)).rejects.toThrow(/certificate/);
});
