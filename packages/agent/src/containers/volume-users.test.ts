import type { ContainerSpec } from "@mesolite/base";
import { expect, test } from "vitest";
import { withOtherUsers } from "./volume-users.ts";

function container(user: string, readOnly = false, persistentRoot = "/volume"): ContainerSpec {
  const volumes = [{ hostPath: persistentRoot, persistentRoot, containerPath: "data", readOnly }];
  return { user, volumes } as Partial<ContainerSpec> as ContainerSpec;
}

test.each([
  ["the same user writes", container("ann"), undefined],
  ["another user reads", container("bob", true), "read"],
  ["another user writes", container("bob"), "write"],
  ["another user writes to another volume", container("bob", false, "/other"), undefined],
])("a persistent volume of a group, when %s", (_name, other, otherUsers) => {
  const own = container("ann");
  expect(withOtherUsers(own, [own, other], false).volumes[0]?.otherUsers).toBe(otherUsers);
});

test("the users of earlier groups of the executor count as writers", () => {
  const own = container("ann");
  expect(withOtherUsers(own, [own], true).volumes[0]?.otherUsers).toBe("write");
});
