import { expect, test } from "vitest";
import { imageGcFlag } from "./image-gc-flag.ts";

test("the agent keeps no disk space free by removing images unless --image_gc_config is set", () => {
  expect(imageGcFlag(undefined).headroom).toBe(0);
  expect(imageGcFlag('{"image_disk_headroom":0.2,"image_disk_watch_interval":{"nanoseconds":5000000000}}')).toEqual({
    headroom: 0.2,
    intervalMs: 5_000,
    excludedImages: [],
  });
});
