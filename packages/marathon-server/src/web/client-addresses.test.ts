import { randomBytes } from "node:crypto";
import { clientAddress } from "@mesolite/net";
import { expect, test } from "vitest";
import { SecretBox } from "@mesolite/service";
import { ClientAddresses } from "./client-addresses.ts";

const [machine, client, host] = ["10.0.0.1", "203.0.113.7", "ui.example.com"];
const marathon = (key = randomBytes(32)) => new ClientAddresses({ secrets: new SecretBox(key), flags: { web_host: host } });
const connection = (more = {}) => ({ remoteAddress: machine, remotePort: 4000, servername: host, ...more });

function seenBy(addresses: ClientAddresses, socket: object, headers = {}): string {
  const request = { socket, headers };
  addresses.restore(request);
  return clientAddress(request);
}

test("only a machine can name the client of a connection, and only of one of its own", () => {
  const addresses = marathon();
  const announce = (principal: string, query = `port=4000&client=${client}`): number =>
    addresses.announce({ raw: { socket: connection() }, query: new URLSearchParams(query) }, principal).status;
  expect([announce("admin"), announce("machine/a", "port=4000&client=x"), seenBy(addresses, connection())]).toEqual([
    403,
    422,
    machine,
  ]);
  expect(announce("machine/a")).toBe(204);
  for (const other of [{ remoteAddress: "10.0.0.2" }, { remotePort: 4001 }, { servername: false }])
    expect(seenBy(addresses, connection(other), { "x-forwarded-for": client })).not.toBe(client);
  const relayed = connection();
  expect([relayed, relayed, connection()].map((socket) => seenBy(addresses, socket))).toEqual([client, client, machine]);
});

test("the leader accepts only the address that a standby with its key has signed", () => {
  const [key, headers] = [randomBytes(32), {}];
  marathon(key).sign({ socket: { remoteAddress: client }, headers });
  const edited = { "x-mesolite-client": headers["x-mesolite-client"].replace(client, "203.0.113.8") };
  expect(seenBy(marathon(key), connection(), headers)).toBe(client);
  expect([seenBy(marathon(key), connection(), edited), seenBy(marathon(), connection(), headers)]).toEqual([machine, machine]);
});
