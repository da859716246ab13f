import { encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import { storeKeys } from "../store-keys.ts";
import { restoredStore } from "./restored-store.ts";

const storeOf = (identity: string, artifact: string): Map<string, Uint8Array> =>
  new Map([storeKeys.healthRecordedAfter, storeKeys.artifact(artifact)].map((key) => [key, encodeUtf8(identity)]));

test.each([
  ["the same store keeps the current artifacts", "1", ["uploaded"]],
  ["a lost store adds the names from the backup", "2", ["old", "uploaded"]],
])("restoring %s", (_, identity, names) => {
  const restored = restoredStore(storeOf(identity, "uploaded"), storeOf("1", "old"), 0);
  expect([...restored.keys()]).toEqual([
    storeKeys.healthRecordedAfter,
    ...names.map(storeKeys.artifact),
    storeKeys.artifactsRestoredAt,
  ]);
});
