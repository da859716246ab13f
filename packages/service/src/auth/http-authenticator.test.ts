import type { IncomingMessage } from "node:http";
import { err, ok } from "@mesolite/base";
import { type AuthConfig, type Realm, challengesOf, secretsOf } from "@mesolite/http-api";
import { silentLog } from "@mesolite/runtime";
import { expect, test } from "vitest";
import { HttpAuthenticator } from "./http-authenticator.ts";

const auth: AuthConfig = {
  refusal: challengesOf("agent"),
  realms: new Set<Realm>(["readonly"]),
  secrets: secretsOf(
    new Map([
      ["ann", "right"],
      ["marathon", "right"],
    ]),
  ),
};

function requestWith(login?: string, remoteAddress = "10.0.0.1"): IncomingMessage {
  const authorization = login === undefined ? undefined : `Basic ${Buffer.from(login).toString("base64")}`;
  return { headers: { authorization }, socket: { remoteAddress } } as IncomingMessage;
}

test("returns the principal of an authenticated client, and challenges others with the realm", () => {
  const authenticator = new HttpAuthenticator(auth, silentLog);
  expect(authenticator.enter(requestWith("ann:right"), "readonly")).toEqual({ principal: "ann" });
  expect(authenticator.enter(requestWith(), "readwrite")).toEqual({});
  for (const login of [undefined, "ann:wrong"])
    expect(authenticator.enter(requestWith(login), "readonly").refusal).toMatchObject({
      status: 401,
      headers: { "WWW-Authenticate": 'Basic realm="mesos-agent-readonly"' },
    });
  expect(new HttpAuthenticator(undefined, silentLog).enter(requestWith("ann:wrong"), "readonly")).toEqual({});
});

test("throttles a guessing client even for the right password, spares other clients, and logs no passwords", () => {
  let nowMs = 0;
  const lines: string[] = [];
  const authenticator = new HttpAuthenticator(auth, { ...silentLog, warn: (line) => lines.push(line) }, undefined, () => nowMs);
  const statuses = (login: string, times: number, address?: string) =>
    Array.from({ length: times }, () => authenticator.enter(requestWith(login, address), "readonly").refusal?.status);
  expect(statuses("ann:guess", 12)).toEqual([...Array<number>(10).fill(401), 429, 429]);
  const waiting = { refusal: { status: 429, headers: { "Retry-After": "1" } } };
  expect(authenticator.enter(requestWith("ann:right"), "readonly")).toMatchObject(waiting);
  expect(statuses("marathon:right", 1)).toEqual([undefined]);
  expect(statuses("ann:right", 1, "10.0.0.2")).toEqual([undefined]);
  nowMs = 1_000;
  expect(statuses("ann:right", 1)).toEqual([undefined]);
  expect(lines).toEqual(['Throttling 10.0.0.1 after repeated failed logins as "ann"']);
});

test("accepts a token while its owner's password is being guessed, and does not throttle bad tokens", () => {
  const lines: string[] = [];
  const principalOf = (token: string) => (token === "good" ? ok("ann") : err("has expired"));
  const log = { ...silentLog, warn: (line: string) => void lines.push(line) };
  const authenticator = new HttpAuthenticator({ ...auth, principalOf, refusal: challengesOf("agent", true) }, log);
  const authenticateWith = (authorization: string) =>
    authenticator.enter({ ...requestWith(), headers: { authorization } } as IncomingMessage, "readonly");
  const statuses = Array.from({ length: 12 }, () => authenticator.enter(requestWith("ann:guess"), "readonly").refusal?.status);
  expect(statuses).toContain(429);
  expect(authenticateWith("Bearer good")).toEqual({ principal: "ann" });
  for (let i = 0; i < 20; i++) expect(authenticateWith("Bearer secret-of-ann").refusal?.status).toBe(401);
  expect(lines.at(-1)).toBe("Rejected a token from 10.0.0.1: the token has expired");
  expect(lines.join()).not.toContain("secret-of-ann");
});
