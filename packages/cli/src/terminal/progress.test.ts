import { PassThrough } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { print } from "./print.ts";
import { withProgress } from "./progress.ts";

const erase = "\r\u001b[K";

function terminal(isTTY: boolean) {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  vi.stubEnv("TERM", "xterm");
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  const stream = Object.assign(new PassThrough({ encoding: "utf8" }), { isTTY, columns: 20 });
  return { stream, written: () => String(stream.read() ?? "") };
}

test("shows the latest text after a second, and erases it before other output and after a failure", async () => {
  const { stream, written } = terminal(true);
  const wait = async (show: (text: string) => void): Promise<void> => {
    vi.advanceTimersByTime(800);
    expect(written()).toBe("");
    show("/web:\nwaiting for an offer");
    vi.advanceTimersByTime(200);
    expect(written()).toBe("\r/ 0:01 /web: waitin\u001b[K");
    await print("a message\n", stream);
    expect(written()).toBe(`${erase}a message\n`);
    vi.advanceTimersByTime(200);
    throw new Error("timed out");
  };
  await expect(withProgress("Deploying", wait, stream)).rejects.toThrow("timed out");
  expect(written()).toBe(`\r- 0:01 /web: waitin\u001b[K${erase}`);
  expect(vi.getTimerCount()).toBe(0);
});

test("writes nothing to a pipe", async () => {
  const { stream, written } = terminal(false);
  await withProgress("Deploying", async () => void vi.advanceTimersByTime(5_000), stream);
  expect(written()).toBe("");
});
