import type { ServiceStatus } from "@mesolite/api";
import { expect, test } from "vitest";
import { converted } from "../../../compose/test/compose.ts";
import { projectLines } from "./project-addresses.ts";

test("prints only the addresses that work, and each problem at the line of its port", async () => {
  const { project } = converted(
    "services:\n  web:\n    image: app\n    ports:\n      - 81:1\n      - 82:2\n      - 127.0.0.1:83:3",
  );
  const service = {
    id: "/shop/web",
    ports: [1, 2, 3].map((port) => ({ name: `port-${port}`, protocols: ["tcp"] })),
    listeners: [81, 82].map((port, portIndex) => ({ port, portIndex, mode: "tcp" })),
    addresses: [
      { kind: "tcp", address: "a:81", portIndex: 0 },
      { kind: "tcp", address: "b:81", portIndex: 0 },
      { kind: "tcp", address: "c:81", portIndex: 0 },
      { kind: "tcp", address: "*:82", portIndex: 1, unserved: true },
      { kind: "tcp", address: "127.0.0.1:83", portIndex: 2, loopback: true },
    ],
    problems: [{ code: "portNotOpen", listen: "82", port: 82, text: "taken" }],
  } as unknown as ServiceStatus;
  expect(await projectLines(service, project!, ({ address }) => Promise.resolve(address !== "b:81"))).toEqual({
    addresses: [
      "/shop/web is at a:81 and c:81",
      expect.stringMatching(/127.0.0.1:83 on the cluster's machines.*port-forward \/shop\/web 83:3/),
    ],
    warnings: [
      expect.stringMatching(/line 6: .*taken.*port-forward \/shop\/web 2/),
      expect.stringMatching(/line 5: .*cannot connect to b:81/),
    ],
  });
});
