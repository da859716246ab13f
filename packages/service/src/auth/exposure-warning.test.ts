import { expect, test } from "vitest";
import { openDoorsNote } from "./exposure-warning.ts";

test.each([
  ["0.0.0.0", ["credentials"], /^whoever reaches 0\.0\.0\.0:5050 may run commands on its agents: .*\(--credentials\)$/],
  [undefined, ["a", "b"], /^whoever reaches 0\.0\.0\.0:5050 .*\(--a, --b\)$/],
  ["fe80::1", ["a"], /reaches \[fe80::1\]:5050/],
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
  expect(noteOf("10.0.0.1", ["a"])).toMatch(/: nobody is asked who he is \(--a\), and nothing is encrypted \(TLS\)$/);
  expect(noteOf("10.0.0.1", [])).toMatch(/^whoever is on the way to 10\.0\.0\.1:5050 can read .*: nothing is encrypted \(TLS\)$/);
  expect(noteOf("127.0.0.1", [])).toBeUndefined();
});
