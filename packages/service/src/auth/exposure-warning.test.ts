import { expect, test } from "vitest";
import { openDoorsNote } from "./exposure-warning.ts";

test.each([
  ["0.0.0.0", ["credentials"], /^Any client that can reach 0\.0\.0\.0:5050 can run commands on the agents: .*\(--credentials\)$/],
  [undefined, ["a", "b"], /^Any client that can reach 0\.0\.0\.0:5050 .*\(--a, --b\)$/],
  ["fe80::1", ["a"], /reach \[fe80::1\]:5050/],
  ["10.0.0.1", [], undefined],
  ["127.0.0.3", ["a"], undefined],
  ["::1", ["a"], undefined],
  ["localhost", ["a"], undefined],
])("a master at %s with %j open", (address, open, note) => {
  const said = openDoorsNote("master", address, 5050, open, undefined);
  expect(said).toEqual(note === undefined ? undefined : expect.stringMatching(note));
});

test("one that speaks without TLS says so in the same line", () => {
  const noteOf = (address: string, open: readonly string[]) => openDoorsNote("master", address, 5050, open, "TLS");
  expect(noteOf("10.0.0.1", ["a"])).toMatch(/: authentication is disabled \(--a\), and TLS is disabled \(TLS\)$/);
  expect(noteOf("10.0.0.1", [])).toMatch(
    /^Traffic to 10\.0\.0\.1:5050, including passwords, can be read .*: TLS is disabled \(TLS\)$/,
  );
  expect(noteOf("127.0.0.1", [])).toBeUndefined();
});
