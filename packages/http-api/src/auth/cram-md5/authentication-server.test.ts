import { createHmac } from "node:crypto";
import { encodeUtf8 } from "@mesolite/wire";
import { expect, test } from "vitest";
import { type AuthenticationOutcome, AuthenticationServer } from "./authentication-server.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const pid = "slave(1)@10.0.0.1:5051";
const peer = "crammd5-authenticatee(1)@10.0.0.1:5051";
const hmacMd5 = (key: string, data: Uint8Array): string => createHmac("md5", key).update(data).digest("hex");

function scene() {
  const sent: { readonly from: string; readonly to: string; readonly message: AuthenticatorMessage }[] = [];
  const ended: AuthenticationOutcome[] = [];
  let challenges = 0;
  const server = new AuthenticationServer({
    secrets: { credentials: new Map([["ann", "s3cret"]]), hmacMd5 },
    newChallenge: () => encodeUtf8(`<${++challenges}>`),
    send: (from, to, message) => void sent.push({ from, to, message }),
    ended: (outcome) => void ended.push(outcome),
  });
  const challenge = (number: number): void => {
    server.begin({ pid, number, from: peer });
    server.receive(peer, `crammd5-authenticator-session(${number})`, {
      name: "mesos.internal.AuthenticationStartMessage",
      body: { mechanism: "CRAM-MD5" },
    });
  };
  return { server, sent, ended, challenge };
}

function answerTo(challenge: string): AuthenticateeMessage {
  const data = encodeUtf8(`ann ${hmacMd5("s3cret", encodeUtf8(challenge))}`);
  return { name: "mesos.internal.AuthenticationStepMessage", body: { data } };
}

test("reports the authenticated principal before it notifies the peer", () => {
  const { server, sent, ended, challenge } = scene();
  challenge(7);
  server.receive(peer, "crammd5-authenticator-session(7)", answerTo("<1>"));
  expect(ended).toEqual([{ pid, number: 7, principal: "ann" }]);
  expect(sent.map(({ from, to }) => [from, to])).toEqual(sent.map(() => ["crammd5-authenticator-session(7)", peer]));
  expect(sent.at(-1)?.message.name).toBe("mesos.internal.AuthenticationCompletedMessage");
});

test("rejects a response to a different challenge", () => {
  const { server, sent, ended, challenge } = scene();
  challenge(1);
  challenge(2);
  server.receive(peer, "crammd5-authenticator-session(2)", answerTo("<1>"));
  expect(ended).toEqual([{ pid, number: 2, problem: "unknown principal 'ann' or wrong secret" }]);
  expect(sent.at(-1)?.message.name).toBe("mesos.internal.AuthenticationFailedMessage");
});

test("ignores messages from other peers and for finished sessions", () => {
  const { server, sent, ended, challenge } = scene();
  challenge(1);
  const before = sent.length;
  const session = "crammd5-authenticator-session(1)";
  server.receive("crammd5-authenticatee(1)@10.0.0.2:5051", session, answerTo("<1>"));
  for (const to of ["crammd5-authenticator-session(9)", "crammd5-authenticator-session("])
    server.receive(peer, to, answerTo("<1>"));
  server.end(1);
  server.receive(peer, session, answerTo("<1>"));
  expect([sent.length, ended]).toEqual([before, []]);
});
