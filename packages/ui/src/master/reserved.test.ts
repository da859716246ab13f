import { expect, it } from "vitest";
import { reservedOn } from "./reserved.ts";

it("lists the reservations of each role, and which volumes are in use", () => {
  const volume = { name: "disk", scalar: { value: 100 }, disk: { persistence: { id: "pg" } } };
  const ports = {
    name: "ports",
    ranges: {
      range: [
        { begin: 1, end: 2 },
        { begin: 5, end: 5 },
      ],
    },
  };
  const agent = {
    reserved_resources_full: { db: [{ name: "cpus", scalar: { value: 2 } }, volume], web: [volume, ports] },
    used_resources_full: [
      { ...volume, role: "db" },
      { name: "cpus", role: "*", scalar: { value: 1 } },
    ],
  };
  expect(reservedOn(agent).map(({ role, name, amount, volume: id, isUsed }) => [role, name, amount, id, isUsed])).toEqual([
    ["db", "cpus", "2", "", false],
    ["db", "disk", "100 MB", "pg", true],
    ["web", "disk", "100 MB", "pg", false],
    ["web", "ports", "1-2, 5", "", false],
  ]);
});
