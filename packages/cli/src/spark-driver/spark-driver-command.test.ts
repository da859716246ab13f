import { expect, test, vi } from "vitest";
import { printDriverPath } from "./spark-driver-command.ts";

test("prints only the path to standard output, and a usage example to standard error", () => {
  const out = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const err = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    printDriverPath(import.meta.filename);
    expect(out.mock.calls).toEqual([[`${import.meta.filename}\n`]]);
    expect(err.mock.calls[0]?.[0]).toContain(`--driver-class-path ${import.meta.filename}`);
  } finally {
    out.mockRestore();
    err.mockRestore();
  }
});

test("names a missing driver JAR and says how to build it", () => {
  expect(() => printDriverPath("/no/driver.jar")).toThrow(/^\/no\/driver\.jar is missing: no JDK was available[^]*npm run build/);
});
