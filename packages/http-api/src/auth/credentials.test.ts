import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parseCredential, parseCredentials } from "./credentials.ts";

const ann = [["ann", "s3cret"]] as const;
const both = [...ann, ["bob", "p:w d"]] as const;

test.each([
  ['{"credentials":[{"principal":"ann","secret":"s3cret"},{"principal":"bob","secret":"p:w d"}]}', both],
  ['[{"principal":"ann","secret":"s3cret"},{"principal":"bob","secret":"p:w d"}]', both],
  ['\n {"principal":"ann","secret":"s3cret","comment":"of the web page"}\n', ann],
  ["ann s3cret", ann],
  ["\r\nann\t s3cret \r\n\r\nbob other\r\n", [...ann, ["bob", "other"]]],
  ["ann s3cret\rbob other", [...ann, ["bob", "other"]]],
  ['{"credentials":[{"principal":"ann","secret":""}]}', [["ann", ""]]],
] as const)("reads the credentials of %j", (text, expected) => {
  const read = parseCredentials(text);
  expect(read.ok && [...read.value]).toEqual(expected);
});

test.each([
  ["", "no credentials found"],
  ['{"credentials":[]}', "no credentials found"],
  ["ann", "line 1 has 1 words: expected a principal and a secret"],
  ["ann s3cret\nbob my s3cret", "line 2 has 3 words: expected a principal and a secret"],
  ['[{"principal":"ann","secret":"a"},{"principal":"ann","secret":"b"}]', 'duplicate principal "ann"'],
  ['{"credentials":[{"principal":"ann"}]}', 'the credential of "ann" has no string field "secret"'],
  ['{"credentials":[{"principal":"ann","secret":12345}]}', 'the credential of "ann" has no string field "secret"'],
  ['{"credentials":[{"secret":"s3cret"}]}', 'credential 1 has no string field "principal"'],
  ['{"credentials":["ann"]}', 'credential 1 has no string field "principal"'],
  ['{"principal":"ann" "secret":"s3cret"}', "line 1, column 20: missing comma"],
  [
    '{"principal":"ann","secret":s3cret}',
    "line 1, column 29: invalid value: put strings in double quotes, and write numbers like 0.5",
  ],
  ['{"principal":"ann",s3cret:1}', "line 1, column 20: invalid key: keys must be in double quotes"],
])("rejects %j without revealing its secrets", (text, expected) => {
  expect(parseCredentials(text)).toEqual({ ok: false, error: expected });
});

test("a single-credential file must contain exactly one credential", () => {
  expect(parseCredential("ann s3cret")).toEqual({ ok: true, value: { principal: "ann", secret: "s3cret" } });
  expect(parseCredential("ann s3cret\nbob other")).toEqual({
    ok: false,
    error: "expected one credential, found 2",
  });
});

const word = fc.stringMatching(/^[^\s{[]\S{0,20}$/u);

test("the line format and the JSON format yield the same credentials", async () => {
  const lineEnd = fc.constantFrom("\n", "\r\n", "\r", "\n\n");
  await fc.assert(
    fc.property(fc.uniqueArray(word, { minLength: 1, maxLength: 5 }), word, lineEnd, (principals, secret, end) => {
      const expected = { ok: true, value: new Map(principals.map((principal) => [principal, secret])) };
      expect(parseCredentials(principals.map((principal) => `${principal} ${secret}`).join(end))).toEqual(expected);
      expect(parseCredentials(JSON.stringify(principals.map((principal) => ({ principal, secret }))))).toEqual(expected);
    }),
  );
});

test("an error message never contains a secret", async () => {
  const secret = "s3cret-of-ann";
  const around = fc.oneof(
    fc.string(),
    fc.constantFrom("{", '{"credentials":[', '{"principal":"ann","secret":"', '"', ",", "ann ", "\n"),
  );
  await fc.assert(
    fc.property(fc.array(around), fc.array(around), (before, after) => {
      const read = parseCredentials(before.join("") + secret + after.join(""));
      if (!read.ok) expect(read.error).not.toContain(secret);
    }),
    { numRuns: 1_000 },
  );
});
