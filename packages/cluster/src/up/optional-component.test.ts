import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { StartError } from "@mesolite/service";
import { expect, onTestFinished, test } from "vitest";
import { choosePorts, startOnFreePorts } from "./optional-component.ts";

const ip = "127.0.0.1";

test("a port moves if it is in use for TCP or UDP, or is reserved", async () => {
  const [tcp, udp] = [createServer().listen(0, ip), createSocket("udp4").bind(0, ip)];
  onTestFinished(() => void [tcp.close(), udp.close()]);
  await Promise.all([once(tcp, "listening"), once(udp, "listening")]);
  const [tcpPort, udpPort] = [(tcp.address() as AddressInfo).port, udp.address().port];
  const { a = 0, b, c } = await choosePorts(ip, { a: tcpPort, b: tcpPort, c: udpPort }, [tcpPort + 1]);
  expect(a).toBeGreaterThan(tcpPort + 1);
  expect(b).toBeGreaterThan(a);
  expect(c).toBeGreaterThan(udpPort);
});

test("a port that is taken between the probe and the start is chosen again", async () => {
  let next = 8000;
  const choose = async () => ({ port: next++ });
  const start = async ({ port }: Record<string, number>) => {
    if (port !== 8002) throw new StartError("in use", 1, "addressInUse");
  };
  expect((await startOnFreePorts(choose, start)).ports).toEqual({ port: 8002 });
  await expect(startOnFreePorts(choose, start)).rejects.toThrow("in use");
});
