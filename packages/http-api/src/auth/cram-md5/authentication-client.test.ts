import { expect, test } from "vitest";
import { AuthenticationClient, type ProofOutcome } from "./authentication-client.ts";
import { type AuthenticationOutcome, AuthenticationServer } from "./authentication-server.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const agent = "10.0.0.1:5051";
const master = "10.0.0.2:5050";
const hmacMd5 = (key: string, data: Uint8Array): string => `${key.length}/${key.charCodeAt(key.length - 1)}/${data.join()}`;
const idOf = (pid: string): string => pid.slice(0, pid.indexOf("@"));

/** An agent and a master with synchronous message delivery. The master starts an exchange for every authentication request. */
function scene(secret: string) {
  const ended: (AuthenticationOutcome | ProofOutcome)[] = [];
  const sent: unknown[] = [];
  const server = new AuthenticationServer({
    secrets: { credentials: new Map([["agent", "s3cret"]]), hmacMd5 },
    newChallenge: () => new Uint8Array([1, 2, 3]),
    send: (from, to, message) => {
      sent.push(message);
      client.receive(`${from}@${master}`, idOf(to), message);
    },
    ended: (outcome) => void ended.push(outcome),
  });
  const client = new AuthenticationClient({
    proof: { credential: { principal: "agent", secret }, hmacMd5 },
    pid: () => `slave(1)@${agent}`,
    send: (from, to, message) => {
      sent.push(message);
      if (message.name === "mesos.internal.AuthenticateMessage")
        server.begin({ number: 1, from: `${from}@${agent}`, pid: message.body.pid });
      else server.receive(`${from}@${agent}`, idOf(to), message satisfies AuthenticateeMessage);
    },
    ended: (outcome) => void ended.push(outcome),
  });
  return { client, ended, sent };
}

test("the client and the server authenticate without sending the secret", () => {
  const { client, ended, sent } = scene("s3cret");
  client.begin({ master: `master@${master}`, number: 4 });
  expect(ended).toEqual([
    { number: 1, pid: `slave(1)@${agent}`, principal: "agent" },
    { number: 4, outcome: "completed" },
  ]);
  expect(JSON.stringify(sent)).not.toContain("s3cret");
});

test("the client reports a wrong secret as refused", () => {
  const { client, ended } = scene("s3cred");
  client.begin({ master: `master@${master}`, number: 4 });
  expect(ended.at(-1)).toEqual({ number: 4, outcome: "refused" });
});

test("the client only accepts messages from its master for the latest exchange", () => {
  const ended: ProofOutcome[] = [];
  const client = new AuthenticationClient({
    proof: { credential: { principal: "agent", secret: "s3cret" }, hmacMd5 },
    pid: () => `slave(1)@${agent}`,
    send: () => {},
    ended: (outcome) => void ended.push(outcome),
  });
  const error = "No authenticator loaded";
  const message: AuthenticatorMessage = { name: "mesos.internal.AuthenticationErrorMessage", body: { error } };
  const id = "crammd5-authenticatee(5)";
  client.receive(`master@${master}`, id, message);
  client.begin({ master: `master@${master}`, number: 5 });
  client.receive("master@10.0.0.3:5050", id, message);
  client.receive(`master@${master}`, "crammd5-authenticatee(4)", message);
  expect(ended).toEqual([]);
  client.receive(`master@${master}`, id, message);
  expect(ended).toEqual([{ number: 5, outcome: "failed", problem: error }]);
});
