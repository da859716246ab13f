import { statSync } from "node:fs";
import { err, ok } from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import { callSocket, leaseRequest, tempDir } from "../../test/network-fixtures.ts";
import { openLeaseSocket } from "./lease-socket.ts";

test("the socket is private, and passes on only valid requests", async () => {
  const path = `${tempDir()}/leases.sock`;
  const lease = async (id, request) => (id === "late" ? err({ code: "full", message: "Full" }) : ok({ id, ...request }));
  const socket = await openLeaseSocket(path, { lease });
  onTestFinished(() => socket.value.close());
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const valid = leaseRequest("web", ["/shop"]);
  const put = (body, id = "a%20b") => callSocket(path, "PUT", `/leases/${id}`, body);
  expect(await put({ ...valid, networks: ["/shop", "/shop"], extra: 1 })).toEqual({ status: 200, body: { id: "a b", ...valid } });
  expect(await put(valid, "late")).toEqual({ status: 507, body: { message: "Full" } });
  const invalid = [
    ...[[], ["relative"], "/shop", [null]].map((networks) => ({ ...valid, networks })),
    ...[null, { port: "80", protocol: "tcp" }, { port: 80, protocol: "tcp }" }].map((port) => ({
      ...valid,
      mappedPorts: [port],
    })),
  ];
  for (const body of ["", "null", " ".repeat(2 ** 21), ...invalid]) expect((await put(body)).status).toBe(400);
  expect((await callSocket(path, "GET", "/access?from=web")).status).toBe(400);
  expect((await callSocket(path, "GET", "/leases/%")).status).toBe(404);
});
