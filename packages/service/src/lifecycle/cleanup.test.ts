import { expect, test } from "vitest";
import { Cleanup } from "./cleanup.ts";

function failing(message: string): () => never {
  return () => {
    throw new Error(message);
  };
}

test("runs all steps even if some throw, and rethrows the first error", async () => {
  const closed: string[] = [];
  const cleanup = new Cleanup();
  cleanup.add(() => void closed.push("store"));
  cleanup.add(failing("second"));
  cleanup.add(() => void closed.push("port"));
  cleanup.add(async () => failing("first")());
  await expect(cleanup.run()).rejects.toThrow("first");
  expect(closed).toEqual(["port", "store"]);
});

test("reports the start error instead of a later cleanup error", async () => {
  const cleanup = new Cleanup();
  const open = async (): Promise<void> => {
    cleanup.add(failing("in closing"));
    throw new Error("in opening");
  };
  await expect(cleanup.guard(open)).rejects.toThrow("in opening");
});
