import { expect, test, vi } from "vitest";
import { sayWhereDriverIs } from "./spark-driver-command.ts";

test("the path alone goes to standard output, and how to use it to standard error", () => {
  const out = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const err = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  try {
    sayWhereDriverIs(import.meta.filename);
    expect(out.mock.calls).toEqual([[`${import.meta.filename}\n`]]);
    expect(err.mock.calls[0]?.[0]).toContain(`--driver-class-path ${import.meta.filename}`);
  } finally {
    out.mockRestore();
    err.mockRestore();
  }
});

test("a driver that was not built is missed by name, with what brings it", () => {
  expect(() => sayWhereDriverIs("/no/driver.jar")).toThrow(
    /^\/no\/driver\.jar is missing: no JDK was available[^]*npm run build/,
  );
});
