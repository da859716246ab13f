import { expect, test } from "vitest";
import { formatJoinToken, type JoinToken, parseJoinToken } from "./join-token.ts";

const token: JoinToken = {
  role: "agent",
  id: "0123456789",
  secret: "5ec2e7".repeat(5),
  caSha256: "ab".repeat(32),
  addresses: [
    { ip: "10.0.0.1", port: 8444 },
    { ip: "fd00::2", port: 443 },
  ],
};
const text = formatJoinToken(token);

test("a token survives a round trip, and needs no quoting in a shell", () => {
  expect(parseJoinToken(` ${text}\r\n`)).toEqual({ ok: true, value: token });
  expect(text).toMatch(/^[\w.:,-]+$/);
});

test("every truncation and every changed character is rejected, without quoting the secret", () => {
  for (let i = 0; i < text.length; i++)
    for (const damaged of [text.slice(0, i), text.slice(0, i) + (text[i] === "0" ? "1" : "0") + text.slice(i + 1)]) {
      const parsed = parseJoinToken(damaged);
      expect(parsed.ok).toBe(false);
      expect(JSON.stringify(parsed)).not.toContain("5ec2e7");
    }
});

test("a token of a newer format asks for an upgrade", () => {
  expect(parseJoinToken("mesolite2-anything")).toMatchObject({ error: { code: "versionTooOld" } });
});
