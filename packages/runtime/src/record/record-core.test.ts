import fs, { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { recordingName } from "./record-core.ts";
import { listRecordings, openRecording, RecordingError } from "./read-recording.ts";
import { dir, logged, name, record, replay, useTempDirectory } from "../../test/recorded-sums.ts";
import { feed, noise, Sums } from "../../test/sums.ts";

useTempDirectory();

test("a replay reaches the state that was recorded", async () => {
  const { core, original, close } = record();
  feed(core, 0, 100);
  await close();
  const replayed = replay();
  expect(replayed).toMatchObject({ events: 100, firstMs: 1_000, lastMs: 1_099, compared: 1, differing: [], end: "closed" });
  expect(replayed.core.sums).toEqual(original.sums);
});

test("a recording is complete if the operating system accepts only a part of each write", async () => {
  const { writeSync } = fs;
  const replace = (replacement: unknown): void => {
    Object.assign(fs, { writeSync: replacement });
    syncBuiltinESMExports();
  };
  onTestFinished(() => replace(writeSync));
  replace((file: number, bytes: Uint8Array, offset = 0) => writeSync(file, bytes, offset, Math.min(50, bytes.length - offset)));
  const { core, flush, close } = record();
  feed(core, 0, 100);
  await flush();
  await close();
  expect(replay()).toMatchObject({ events: 100, differing: [], end: "closed" });
});

test("a replay stops at a given time", async () => {
  const { core, close } = record();
  feed(core, 0, 100);
  await close();
  const until = new Sums();
  feed(until, 0, 51);
  expect(replay({ untilMs: 1_050 }).core.sums).toEqual(until.sums);
  expect(replay({ untilMs: 1_050 })).toMatchObject({ events: 51, end: "stopped", compared: 0 });
  expect(() => replay({ untilMs: 999 })).toThrow("no event at or before");
});

test("splits long recordings into segments, each with a state hash", async () => {
  const { core, close, flush, original } = record({ bounds: { segmentBytes: 2_000, totalBytes: 1e6, waitingChars: 1e6 } });
  for (let i = 0; i < 10; i++) {
    feed(core, i * 20, i * 20 + 20);
    await flush();
  }
  await close();
  expect(readdirSync(join(dir, name)).length).toBeGreaterThan(5);
  const replayed = replay();
  expect(replayed).toMatchObject({ events: 200, differing: [], end: "closed" });
  expect(replayed.compared).toBeGreaterThan(5);
  expect(replayed.core.sums).toEqual(original.sums);
  rmSync(join(dir, name, "000002.rec"));
  expect(() => replay()).toThrow("000003.rec is segment 3, but segment 2 was expected");
});

test("detects a state that differs from the recorded one", async () => {
  const { core, close, original } = record();
  feed(core, 0, 10);
  original.step({ kind: "add", key: "unseen", bytes: noise(1) }, 5_000);
  await close();
  expect(replay()).toMatchObject({ compared: 1, differing: [10] });
});

test("records the event that crashes the core, even without a close", () => {
  const { core } = record();
  feed(core, 0, 10);
  expect(() => core.step({ kind: "break" }, 2_000)).toThrow("broken");
  const replayed = replay();
  expect(replayed).toMatchObject({ events: 11, end: "broken" });
  expect(String(replayed.failure)).toContain("broken");
});

test("ignores an incomplete last frame and reports corruption in the middle", async () => {
  const { core, close } = record();
  feed(core, 0, 10);
  await close();
  const file = join(dir, name, "000001.rec");
  const whole = readFileSync(file);
  appendFileSync(file, Buffer.from([200, 0, 0, 0, 1, 2, 3, 4, 5]));
  expect(replay()).toMatchObject({ events: 10, end: "cut" });
  writeFileSync(file, Buffer.concat([whole, Buffer.alloc(4096)])); // Unsynced data reads as zeros after a power loss.
  expect(replay()).toMatchObject({ events: 10, end: "cut", differing: [] });
  const noLines = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0, 7]);
  noLines.writeUInt32LE(crc32(noLines.subarray(8)), 4);
  writeFileSync(file, Buffer.concat([whole, noLines]));
  expect(() => replay()).toThrow(/000001\.rec: the frame at byte \d+ cannot be decompressed/);
  const damaged = Buffer.from(whole);
  damaged[damaged.length - 20] = (damaged[damaged.length - 20] ?? 0) ^ 0xff;
  writeFileSync(file, damaged);
  expect(() => replay()).toThrow(RecordingError);
  expect(() => replay()).toThrow(/000001\.rec: the frame at byte \d+ is corrupt/);
  truncateSync(file, 0);
  expect(() => replay()).toThrow("has no header");
});

test("does not report an error from onLine as file corruption", async () => {
  const { core, close } = record();
  feed(core, 0, 3);
  await close();
  const reader = openRecording(join(dir, name));
  const ours = new TypeError("a bug of ours");
  const read = (): unknown =>
    reader.read(1, () => {
      throw ours;
    });
  expect(read).toThrow(ours);
});

test("deletes older recordings to free space, and nothing else", async () => {
  const bounds = { segmentBytes: 2_000, totalBytes: 12_000, waitingChars: 1e6 };
  mkdirSync(join(dir, "0-not-a-recording"));
  writeFileSync(join(dir, "0-not-a-recording", "precious"), "x".repeat(50_000));
  const first = record({ name: recordingName(1_000, "first"), bounds });
  feed(first.core, 0, 30);
  await first.close();
  const second = record({ name: recordingName(2_000, "second"), bounds });
  for (let i = 0; i < 5 && listRecordings(dir).length === 2; i++) {
    feed(second.core, i * 20, i * 20 + 20);
    await second.flush();
  }
  expect(listRecordings(dir)).toEqual([recordingName(2_000, "second")]);
  expect(readdirSync(dir)).toContain("0-not-a-recording");
  await second.close();
});

test("without snapshots, recording stops at the size limit, the core continues, and the recorded part replays", async () => {
  const takeSnapshot = async (): Promise<void> => {
    throw new Error("the disk is full");
  };
  const bounds = { segmentBytes: 1_000, totalBytes: 4_000, waitingChars: 1e6 };
  const { core, original, flush, close } = record({ takeSnapshot, bounds });
  for (let i = 0; i < 4; i++) {
    feed(core, i * 20, i * 20 + 20);
    await flush();
  }
  await close();
  expect(logged[0]).toMatch(
    /^failed to create a snapshot of the recording \S+ before segment 2: the disk is full; retrying later/,
  );
  expect(logged.join()).toMatch(/stopped: the recording reached the limit of 4000 bytes\. .* no snapshot is ready/);
  expect([...original.sums.values()].at(-1)?.atMs).toBeGreaterThanOrEqual(1_070);
  expect(replay().events).toBeLessThan(80);
  expect(replay()).toMatchObject({ end: "cut", differing: [] });
});

test("rejects a directory without recordings", () => {
  expect(() => listRecordings(dir)).toThrow("contains no recording");
  expect(() => listRecordings(join(dir, "none"))).toThrow("does not exist");
});
