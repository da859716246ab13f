import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { maxBufferedBytes, maxWindowBytes, UploadWindows } from "./upload-windows.ts";

test("full buffers shrink every window, and only the connection that holds the most loses uploads", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const windows = new UploadWindows();
  const full = Buffer.alloc(maxWindowBytes);
  const [modest, greedy] = [1, 100].map((length) => {
    const session = { settings: vi.fn() };
    const streams = Array.from({ length }, () => new Readable({ read() {} }).on("error", () => {}));
    for (const stream of streams) {
      stream.push(full);
      windows.add(session, stream);
    }
    return { session, kept: () => streams.filter(({ destroyed }) => !destroyed).length };
  });
  vi.advanceTimersToNextTimer();
  expect(modest.session.settings).toHaveBeenCalledWith({ initialWindowSize: 65_536 });
  expect([modest.kept(), greedy.kept()]).toEqual([1, maxBufferedBytes / maxWindowBytes - 1]);
});
