import { expect, test } from "vitest";
import { exposureWarning } from "./exposure-warning.ts";

test.each([
  [
    "0.0.0.0",
    ["credentials"],
    /^Any private address that can reach 0\.0\.0\.0:5050 can run commands on the agents: .*\(--credentials\)\. Public.*--trusted_clients$/,
  ],
  [undefined, ["a", "b"], /^Any private address that can reach 0\.0\.0\.0:5050 .*\(--a, --b\)\. Public.*--trusted_clients$/],
  ["fe80::1", ["a"], /reach \[fe80::1\]:5050/],
  ["10.0.0.1", [], undefined],
  ["127.0.0.3", ["a"], undefined],
  ["::1", ["a"], undefined],
  ["localhost", ["a"], undefined],
])("a master at %s with %j disabled", (address, open, note) => {
  const warning = exposureWarning("master", address, 5050, open, undefined);
  expect(warning).toEqual(note === undefined ? undefined : expect.stringMatching(note));
});

test("mentions disabled TLS in the same warning", () => {
  const noteOf = (address: string, open: readonly string[]) => exposureWarning("master", address, 5050, open, "TLS");
  expect(noteOf("10.0.0.1", ["a"])).toMatch(/: authentication is disabled \(--a\), and TLS is disabled \(TLS\)\. /);
  expect(noteOf("10.0.0.1", [])).toMatch(
    /^Traffic to 10\.0\.0\.1:5050, including passwords, can be read .*: TLS is disabled \(TLS\)$/,
  );
  expect(noteOf("127.0.0.1", [])).toBeUndefined();
});
