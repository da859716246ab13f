import { accepts, parseJson } from "./negotiation.ts";
import { describe, expect, it } from "vitest";

const json = "application/json";

describe("accepts", () => {
  it.each([
    [undefined, true],
    ["application/json", true],
    ["Application/JSON", true],
    ["text/html, application/json", true],
    ["application/*", true],
    ["*/*", true],
    ["*/*;q=0.1", true],
    ["text/html", false],
    ["", false],
    ["application/json;q=0", false],
    ["application/json;q=0, */*", false],
    ["application/json;q=nonsense", false],
    ["application/jsonp", false],
  ])("%s: %s", (accept, expected) => {
    expect(accepts(accept, json)).toBe(expected);
  });
});

describe("a JSON body", () => {
  const text = '{"role":"é"}';
  const utf16 = Buffer.from(`\uFEFF${text}`, "utf16le");

  it.each([Buffer.from(text), Buffer.from(`\uFEFF${text}`), utf16, utf16.subarray(2)])(
    "is decoded in the encoding that it was saved in",
    (body) => {
      expect(parseJson(body)).toEqual({ ok: true, value: { role: "é" } });
    },
  );

  it("is rejected with Apache Mesos's message if it is invalid", () => {
    expect(parseJson(Buffer.from('{\n"a":1,}'))).toEqual({ ok: false, error: "syntax error at line 2 near: }" });
  });
});
