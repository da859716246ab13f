import { existsSync } from "node:fs";

const headlessShell = "/usr/bin/chromium-headless-shell";

/**
 * The browser of the tests. The headless shell has the same engine as the full browser, which spends seconds of CPU time on its
 * own user interface even when it runs headless.
 */
export const chromiumProgram = existsSync(headlessShell) ? headlessShell : "/usr/bin/chromium";
