import { encodeBase64, encodeUtf8 } from "@mesolite/wire";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { basicAuthorization, parseBasicLogin } from "./basic-login.ts";

const headerOf = (pair: string): string => `Basic ${encodeBase64(encodeUtf8(pair))}`;

test("parses every principal and secret that a client can send", async () => {
  const principals = fc.string({ unit: "grapheme" }).filter((text) => !text.includes(":"));
  const schemes = fc.constantFrom("Basic ", "basic ", "BASIC  ", "Basic\t");
  await fc.assert(
    fc.property(principals, fc.string({ unit: "grapheme" }), schemes, fc.boolean(), (principal, secret, scheme, isPadded) => {
      const encoded = encodeBase64(encodeUtf8(`${principal}:${secret}`));
      const login = parseBasicLogin(scheme + (isPadded ? encoded : encoded.replace(/=+$/, "")));
      expect(login).toEqual({ principal, secret: encodeUtf8(secret) });
      expect(parseBasicLogin(basicAuthorization({ principal, secret }))).toEqual(login);
    }),
  );
});

test("returns undefined for any other text, and never throws", async () => {
  const texts = fc.oneof(
    fc.string({ unit: "grapheme" }),
    fc.string({ unit: "grapheme" }).map((text) => `Basic ${text}`),
    fc.string({ unit: fc.constantFrom(..."AZaz09+/= ") }).map((text) => `Basic ${text}`),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const login = parseBasicLogin(text);
      if (login === undefined) return;
      expect(login.principal).not.toContain(":");
      expect(text).toMatch(/^basic[ \t]+[\w+/]+=*[ \t]*$/i);
    }),
  );
});

test.each([undefined, "", "Basic", "Basic ", "Bearer YTpi", "YTpi", "Basic YTpi YTpi", "Basic a:b", headerOf("no colon")])(
  "%j is not a valid login",
  (text) => {
    expect(parseBasicLogin(text)).toBeUndefined();
  },
);
