import type { Resource } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import type { PersistentVolume } from "../runspec/app/app.ts";
import { type Disk, matchDisks } from "./disk-match.ts";

function disk(type: "PATH" | "MOUNT", root: string, leftMiB: number, profile?: string): Disk {
  const source = type === "PATH" ? { type, path: { root }, profile } : { type, mount: { root }, profile };
  const resource: Resource = { name: "disk", type: "SCALAR", scalar: { value: leftMiB }, disk: { source } };
  return { resource, leftMiB };
}

function volume(type: "path" | "mount", size: number, more: Partial<PersistentVolume> = {}): PersistentVolume {
  return { type, size, constraints: [], ...more };
}

const disks = [
  disk("PATH", "/hdd-1", 500),
  disk("PATH", "/hdd-2", 900),
  disk("MOUNT", "/ssd-1", 800),
  disk("MOUNT", "/ssd-2", 400),
  disk("MOUNT", "/fast", 300, "fast"),
];

describe("volumes on PATH and MOUNT disks", () => {
  it.each<[string, readonly PersistentVolume[], readonly (readonly [disk: number, sizeMiB: number])[]]>([
    ["puts a path volume on the disk with the most free space", [volume("path", 100)], [[1, 100]]],
    [
      "places the largest volume first",
      [volume("path", 300), volume("path", 700)],
      [
        [0, 300],
        [1, 700],
      ],
    ],
    ["gives a mount volume the smallest disk that is large enough", [volume("mount", 100)], [[3, 400]]],
    [
      "gives each mount volume its own disk",
      [volume("mount", 100), volume("mount", 100)],
      [
        [3, 400],
        [2, 800],
      ],
    ],
    [
      "applies a LIKE constraint to the disk's path",
      [volume("mount", 100, { constraints: [["path", "LIKE", "/ssd-1"]] })],
      [[2, 800]],
    ],
    [
      "applies an UNLIKE constraint to the disk's path",
      [volume("path", 100, { constraints: [["path", "UNLIKE", ".*2"]] })],
      [[0, 100]],
    ],
    [
      "uses a disk with a profile for a volume that names the profile",
      [volume("mount", 100, { profileName: "fast" })],
      [[4, 300]],
    ],
  ])("%s", (_, volumes, places) => {
    const match = matchDisks(volumes, disks);
    expect(match.ok && match.places.map((place) => [place.disk, place.sizeMiB])).toEqual(places);
  });

  it.each([
    ["rejects a volume that is larger than every disk", [volume("path", 901)], { wanted: 901, available: 900 }],
    [
      "rejects a mount volume whose maxSize is smaller than every disk",
      [volume("mount", 100, { maxSize: 399 })],
      { wanted: 100, available: 800 },
    ],
    [
      "rejects more mount volumes than there are disks",
      Array.from({ length: 3 }, () => volume("mount", 100)),
      { wanted: 100, available: 0 },
    ],
  ])("%s", (_, volumes, lack) => {
    expect(matchDisks(volumes, disks)).toEqual({ ok: false, ...lack });
  });

  it("matches an empty list of volumes without disks", () => {
    expect(matchDisks([], [])).toEqual({ ok: true, places: [] });
  });
});
