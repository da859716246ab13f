import { expect, test } from "vitest";
import { watcherTarget } from "./scrape-target-route.ts";

test("lists an admin port on the loopback address only if Marathon is on that address too", () => {
  const dns = { kind: "dns", host: "laptop", adminHost: "127.0.0.1", adminPort: 8123 } as const;
  expect(watcherTarget(dns, "127.0.0.1:8080")?.targets).toEqual(["127.0.0.1:8123"]);
  expect(watcherTarget(dns, "10.0.0.1:8080")).toBeUndefined();
  expect(watcherTarget({ ...dns, adminHost: "0.0.0.0" }, "10.0.0.1:8080")?.targets).toEqual(["laptop:8123"]);
});
