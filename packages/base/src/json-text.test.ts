import { expect, test } from "vitest";
import { parseJsonText, repeatedName } from "./json-text.ts";

test.each([
  ["a comma too many", '{\n "id": "/a",\n "cpus": 0.1,\n}\n', /^line 4, column 1: extra comma before \}/],
  ["a missing comma", '{\n "id": "/a"\n "cpus": 0.1\n}', /^line 3, column 2: missing comma/],
  ["typographic quotes", '{\n “id”: "/a"\n}', /^line 2, column 2: “ is a typographic quote: use a straight double quote/],
  ["single quotes", "{'id': '/a'}", /^line 1, column 2: single quotes are not allowed: use double quotes/],
  ["a comment", '{\n "id": "/a" // my app\n}', /^line 2, column 13: JSON does not allow comments/],
  ["the name of a file", "nginx.json", /curl, use -d @nginx\.json$/],
  ["nothing", " \n", /the input is empty/],
  ["a cut file", '{"id": "/a", "env": {', /^line 1, column 22: unexpected end of input/],
  ["a name without quotes", "{id: 1}", /^line 1, column 2: invalid key id: keys must be in double quotes/],
  ["a text without quotes", '{"id": web}', /^line 1, column 8: invalid value web:/],
  ["Python's True", '{"a": True}', /write true in lowercase/],
  ["a Windows path", String.raw`{"a": "c:\path"}`, /write \\\\ for a backslash/],
  ["a text over two lines", '{"cmd": "a\nb"}', /^line 1, column 9: unterminated string/],
  ["a tab in a text", '{"cmd": "a\tb"}', /write \\t for a tab/],
  ["two documents", '{"a":1}\n{"b":2}', /^line 2, column 1: unexpected text after the end of the document/],
  ["the wrong bracket", '{"a": [1, 2}', /^line 1, column 12: \} does not match the opening bracket/],
  ["Markdown", '```json\n{"a": 1}\n```', /^line 1, column 1: the JSON is inside a Markdown code fence/],
  ["a missing colon", '{"a" 1}', /missing colon/],
])("locates and explains %s", (_name, text, message) => {
  const read = parseJsonText(text);
  expect(read.ok ? read.value : read.error).toMatch(message);
});

test("quotes the text around the error when curl sent the file as one line", () => {
  const read = parseJsonText('{  "id": "/a",  "cpus": 0.1,  "mem": 32,}');
  expect(read).toMatchObject({ ok: false, error: expect.stringContaining('(near …"cpus": 0.1, "mem": 32,})') });
});

test("rejects huge or deeply nested input without analyzing it", () => {
  for (const text of ["[".repeat(200_000), `[${"1,".repeat(1_000_000)}]`]) expect(parseJsonText(text).ok).toBe(false);
});

test("detects a duplicate key", () => {
  expect(repeatedName('{"a": {"b": 1}, "b": [{"a": 1}, {"a": 2}]}')).toBeUndefined();
  expect(repeatedName('{"a": 1,\n "b": {"c": 1, "c": 2}, "a": 2}')).toBe('line 2, column 16: duplicate key "c"');
});

test.each([
  ["an unquoted value", '{"secret": s3cret}'],
  ["an unquoted key", "{s3cret: 1}"],
  ["text that looks like a file name", "s3cret.json"],
  ["text that is too long to explain", `{"secret": s3cret${" ".repeat(1_000_000)}}`],
])("the error for %s quotes the text unless it is secret", (_, text) => {
  expect(parseJsonText(text)).toEqual({ ok: false, error: expect.stringContaining("s3cret") });
  expect(parseJsonText(text, { isSecret: true })).toEqual({ ok: false, error: expect.not.stringContaining("s3cret") });
});
