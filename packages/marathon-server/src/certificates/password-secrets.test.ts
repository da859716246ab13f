import { expect, test } from "vitest";
import { parseUsers } from "./password-secrets.ts";

test("hashes plain passwords, and reads files as editors save them", () => {
  const bob = "bob:$apr1$UBibEMy6$.9Trv3G4astnVS1Za4Opl1";
  const lines = parseUsers(`\uFEFF# staff\r\nann:hunter2\r\n\r\n${bob} \r\n`).value.split("\n");
  expect(lines).toEqual([expect.stringMatching(/^ann:\$sha256\$.{16}\$.{44}$/), bob]);
});

test.each([
  ["", "no user"],
  ["hunter2", "line 1 is not"],
  ["ann:", "line 1 is not"],
  ["ann:a\nann:hunter2", "line 2 repeats"],
  ["ann:M3LA/19eXQ2f6", "crypt"],
  ["ann:$6$salt$hunter2", "unsupported hash"],
  ["ann:$$apr1$$salt$$hunter2", "unsupported hash"],
  [`ann:$2y$31$${"a".repeat(53)}`, "unsupported hash"],
  ["a:b\n".repeat(1_001), "more than 1000 lines"],
])("rejects invalid value %# without quoting it", (text, problem) => {
  expect(parseUsers(text).error).toContain(problem);
  expect(parseUsers(text).error).not.toContain("hunter2");
});
