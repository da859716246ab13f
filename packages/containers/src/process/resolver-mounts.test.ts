import { expect, test } from "vitest";
import { unpropagatedMounts } from "./resolver-mounts.ts";

const sharedRoot = "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw";
const privateData = "21 20 8:2 / /data rw - ext4 /dev/sda2 rw";
const changes = (table: readonly string[], added: string): boolean =>
  unpropagatedMounts([...table, added].join("\n")) !== unpropagatedMounts(table.join("\n"));

test("a disk that is mounted below a private mount requires a new namespace, even if the root is shared", () => {
  expect(changes([sharedRoot, privateData], "22 21 8:3 / /data/disk1 rw - ext4 /dev/sdb rw")).toBe(true);
  expect(changes([sharedRoot.replace(" shared:1", "")], privateData)).toBe(true);
});

test("a mount below a shared mount propagates to the existing namespace", () => {
  expect(changes([sharedRoot, privateData], "22 20 8:3 / /mnt rw shared:2 - ext4 /dev/sdb rw")).toBe(false);
});
