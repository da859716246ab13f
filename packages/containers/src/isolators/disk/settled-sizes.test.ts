import { expect, onTestFinished, test, vi } from "vitest";
import { SettledSizes } from "./settled-sizes.ts";

/** The free space of /proc never changes. */
async function walksOf(path: string, { isExact = false, grows = false, stepMs = 10_000 }): Promise<number> {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const sizes = new SettledSizes();
  let walks = 0;
  const walk = () => Promise.resolve(new Map([[path, ++walks * Number(grows)]]));
  for (let i = 0; i < 10; i++, vi.advanceTimersByTime(stepMs))
    expect((await sizes.measure([path], () => isExact, walk)).has(path)).toBe(true);
  return walks;
}

test.runIf(process.platform === "linux").each([
  ["/proc", {}, 2],
  ["/proc", { stepMs: 100_000 }, 3],
  ["/proc", { isExact: true }, 10],
  ["/proc", { grows: true }, 10],
  ["/no/file/system", {}, 10],
])("ten measurements of %s with %j take %i walks", async (path, options, walks) => {
  expect(await walksOf(path, options)).toBe(walks);
});
