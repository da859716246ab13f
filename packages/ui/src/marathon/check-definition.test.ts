import { expect, onTestFinished, test, vi } from "vitest";
import { checkDefinition } from "./check-definition.ts";

const nothing = { details: [], problems: [], warnings: [] };
const misspelt = "unknown field /memory is ignored: did you mean mem?";

test.each([
  ["warns about a misspelt field", "{}", { headers: { Warning: `299 - "${misspelt}"` } }, { warnings: [misspelt] }],
  [
    "reports an invalid value by field with a readable message",
    '{"message": "Invalid JSON", "details": [{"path": "/cpus", "errors": ["error.min"]}]}',
    { status: 422 },
    { details: [{ path: "/cpus", errors: ["is too small"] }] },
  ],
  ["reports other errors verbatim", '{"message": "Too late"}', { status: 409 }, { problems: ["Too late"] }],
])("%s, and changes nothing", async (_name, body, init, expected) => {
  onTestFinished(() => void vi.unstubAllGlobals());
  const fetched = vi.fn(async () => new Response(body, init));
  vi.stubGlobal("fetch", fetched);
  expect(await checkDefinition({ method: "POST", path: "apps", body: {} })).toEqual({ ...nothing, ...expected });
  expect(fetched).toHaveBeenCalledWith("../v2/apps?force=true&dryRun=true", expect.anything());
});
