// Raises the default timeout of `vi.waitFor`, because one second is too short on a busy machine.
import { vi } from "vitest";

const { waitFor } = vi;
const waitForLonger: typeof waitFor = (callback, options) =>
  waitFor(callback, typeof options === "number" ? options : { timeout: 20_000, ...options });

// Test files in the same process share `vi` and each loads this module, so patch it only once.
if (waitFor.name !== waitForLonger.name) vi.waitFor = waitForLonger;
