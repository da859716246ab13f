import { expect } from "vitest";
import { type Name, on, powerOn, step } from "../cluster.ts";
import {
  deployExample,
  expectEveryReceipt,
  expectReplication,
  inExample,
  machineOfPrimary,
  whileCommitting,
} from "../patroni.ts";

/** Needs the masters a, b and c, and leaves them running. */
export function databaseFailover(): void {
  const machines = ["a", "b", "c"] as const;
  let lost: Name;

  step("a deployer applies the PostgreSQL example, which puts one member on each machine", deployExample);

  step("the primary's machine loses power, and writes continue with every acknowledged transaction", async () => {
    // Some connections must pass through an HAProxy on the machine that fails.
    await inExample("mesolite scale primary 3");
    lost = await machineOfPrimary(machines);
    await whileCommitting("the power cut", lost === "a" ? "b" : "a", () => on[lost].powerOff());
  });

  step("the old primary rejoins as a standby after its boot", async () => {
    await powerOn(on[lost]);
    await on[lost].setUp(lost === "a" ? "init" : "join");
    await expectReplication(machines);
    expect(await machineOfPrimary(machines)).not.toBe(lost);
    await expectEveryReceipt();
    await inExample("mesolite remove -r /ledger --volumes --yes");
  });
}
