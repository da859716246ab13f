import { expect, test } from "vitest";
import type { LogFile } from "../logs/log-file.ts";
import { TaskOutput } from "./task-output.ts";

test.each([true, false])(
  "a broken download resumes without a gap or repetition; the agent supports offsets: %s",
  async (seeks) => {
    const content = [1, 2, 255, 4];
    const written: number[] = [];
    let breaksAt = 2;
    function* chunksFrom(start: number): Generator<Uint8Array> {
      for (let at = start; at < content.length; at++) {
        if (at === breaksAt) throw new Error("reset");
        yield Uint8Array.from(content.slice(at, at + 1));
      }
    }
    const file: Partial<LogFile> = {
      size: async () => content.length,
      download: async (offset = 0) => ({ start: seeks ? offset : 0, chunks: chunksFrom(seeks ? offset : 0) }),
    };
    const output = new TaskOutput(file as LogFile, { write: async (bytes) => void written.push(...bytes), end: async () => {} });
    expect((await output.copy())?.message).toBe("reset");
    breaksAt = -1;
    expect([await output.copy(), written]).toEqual([undefined, content]);
  },
);
