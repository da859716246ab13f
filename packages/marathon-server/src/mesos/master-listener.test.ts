import type { MarathonEvent } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { masterListener } from "./master-listener.ts";

test("logs an outage with the --master value, and ends it on the first event from a master", () => {
  const outageLines: string[] = [];
  const fed: MarathonEvent[] = [];
  const outage = { report: (problem: string) => void outageLines.push(problem), clear: () => void outageLines.push("over") };
  const listener = masterListener("zk://mesos:s3cret@z/mesos", outage, (event) => fed.push(event));
  listener.onDisconnected("no leader is elected", false);
  expect(outageLines).toEqual(["Not connected to a master (--master=zk://…@z/mesos): no leader is elected"]);
  listener.onEvent({ type: "HEARTBEAT" });
  expect(outageLines.at(-1)).toBe("over");
  listener.onDisconnected("the connection broke", true);
  expect(fed).toEqual([{ kind: "schedulerEvent", event: { type: "HEARTBEAT" } }, { kind: "schedulerDisconnected" }]);
});

test("the authentication flags are suggested for status 401, whatever the wording of the reason", () => {
  const logged: string[] = [];
  const listener = masterListener("m:5050", { report: (problem) => void logged.push(problem), clear: () => {} }, () => {});
  listener.onDisconnected("rejected", false, { status: 401 });
  listener.onDisconnected("rejected: 401 in the body", false, { status: 503 });
  expect(logged.map((line) => line.includes("--mesos_authentication_principal"))).toEqual([true, false]);
});
