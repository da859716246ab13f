import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { answerChallenge } from "./digest-md5.ts";

const text = (token: Uint8Array) => new TextDecoder().decode(token);

test("matches the example in RFC 2831, section 4", () => {
  const challenge = 'realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8';
  const login = { user: "chris", password: "secret" };
  const answer = answerChallenge(challenge, login, "OA6MHXh6VqTrRk", "imap/elwood.innosoft.com");
  if (!answer.ok) throw new Error(answer.error);
  expect(text(answer.value.token).split(",")).toEqual([
    "charset=utf-8",
    'username="chris"',
    'realm="elwood.innosoft.com"',
    'nonce="OA6MG9tEQGm2hh"',
    "nc=00000001",
    'cnonce="OA6MHXh6VqTrRk"',
    'digest-uri="imap/elwood.innosoft.com"',
    "maxbuf=65536",
    "response=d388dad90d4bbd760a152321f2143af7",
    "qop=auth",
  ]);
  expect(answer.value.proof).toBe("rspauth=ea40f60335c427b5527b84dbabcdfffd");
});

test.each([
  "",
  "nonce",
  'nonce="n"',
  'nonce="n",algorithm=md5',
  'nonce="n",algorithm=md5-sess,qop="auth-int,auth-conf"',
  "algorithm=md5-sess",
])("rejects %j", (challenge) => {
  expect(answerChallenge(challenge, { user: "u", password: "p" }, "c")).toEqual({
    ok: false,
    error: "sent a SASL challenge that is not valid DIGEST-MD5",
  });
});

test("handles any challenge without revealing the password", async () => {
  const any = fc.string({ unit: "binary" });
  const directives = fc.constantFrom("realm=", "nonce=", "qop=", "charset=utf-8", "algorithm=md5-sess", '"', "\\", ",", "=", "x");
  const challenge = fc.oneof(
    any,
    fc.array(directives).map((parts) => parts.join("")),
  );
  await fc.assert(
    fc.property(challenge, (asked) => {
      const answer = answerChallenge(asked, { user: "u", password: "the password" }, "c");
      expect(answer.ok ? text(answer.value.token) : answer.error).not.toContain("the password");
    }),
  );
});

test("escapes quotes and backslashes, and computes the digest over the unescaped values", () => {
  const login = { user: 'a"b', password: "p" };
  const answer = answerChallenge('realm="r\\"s",nonce="n",algorithm=md5-sess', login, "c");
  if (!answer.ok) throw new Error(answer.error);
  expect(text(answer.value.token)).toContain('username="a\\"b",realm="r\\"s",nonce="n"');
  const md5 = (data: string | Buffer) => createHash("md5").update(data);
  const session = md5(Buffer.concat([md5('a"b:r"s:p').digest(), Buffer.from(":n:c")])).digest("hex");
  const what = md5("AUTHENTICATE:zookeeper/zk-sasl-md5").digest("hex");
  expect(text(answer.value.token)).toContain(`response=${md5(`${session}:n:00000001:c:auth:${what}`).digest("hex")}`);
});
