import { expect, test } from "vitest";
import { formatEnsembleServer, parseEnsembleConfig } from "./ensemble-config.ts";

test("a configuration is parsed with roles, client addresses, IPv6 and a 64-bit version", () => {
  const lines = ["server.2=[fd00::2]:2888:3888:observer;0.0.0.0:2181", "server.10=a:2888:3888:participant"];
  const config = parseEnsembleConfig([lines[1], lines[0], "weight.2=1", "version=7fffffff00000001"].join("\n"));
  expect(config).toEqual({
    servers: [
      { id: 2, address: "[fd00::2]:2888:3888", role: "observer", clientAddress: "0.0.0.0:2181" },
      { id: 10, address: "a:2888:3888", role: "participant" },
    ],
    version: 0x7fffffff00000001n,
  });
  expect(config.servers.map(formatEnsembleServer)).toEqual(lines);
});

test("a standalone server has an empty configuration", () => {
  expect(parseEnsembleConfig("")).toEqual({ servers: [], version: 0n });
});
