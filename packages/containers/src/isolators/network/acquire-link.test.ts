import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { rulesProblem, acquireLink } from "./acquire-link.ts";

test("fails before changing anything if the agent is not root", async () => {
  const uid = vi.spyOn(process, "getuid").mockReturnValue(1000);
  onTestFinished(() => uid.mockRestore());
  const options = { runtimeDir: tmpdir(), tag: "t", hierarchy: "/none", root: "mesos" };
  expect(await acquireLink(options, { name: "lo", speed: 1 })).toMatchObject({
    ok: false,
    error: expect.stringMatching(/^bandwidth isolation requires root/),
  });
});

test.each([
  ["datatype mismatch: expected TC classid, expression has type integer", /^nft rejected the rules/],
  ["Could not process rule: No such file or directory", /^this kernel cannot/],
  ["cache initialization failed: Operation not permitted", /CAP_NET_ADMIN/],
])("the message for nft's error '%s' names the cause", (nftError, cause) => {
  expect(rulesProblem(nftError, 1)).toMatch(cause);
});
