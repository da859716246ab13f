import { createHmac } from "node:crypto";
import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type Authenticatee, stepAuthenticatee } from "./authenticatee.ts";
import { type AuthenticatorSession, openSession, stepSession } from "./authenticator-session.ts";
import type { AuthenticateeMessage, AuthenticatorMessage } from "./messages.ts";

const hmacMd5 = (key: string, data: Uint8Array): string => createHmac("md5", key).update(data).digest("hex");
/** The example from RFC 2195. */
const challenge = encodeUtf8("<1896.697170952@postoffice.reston.mci.net>");
const digest = "b913a602c7eda7a495b4e6e7334d3890";
const credential = { principal: "tim", secret: "tanstaaftanstaaf" };
const secrets = { credentials: new Map([["tim", credential.secret]]), hmacMd5 };

const step = (data: string) => ({ name: "mesos.internal.AuthenticationStepMessage", body: { data: encodeUtf8(data) } }) as const;

describe("the authenticator session", () => {
  const messages = {
    starts: { name: "mesos.internal.AuthenticationStartMessage", body: { mechanism: "CRAM-MD5" } },
    startsOtherwise: { name: "mesos.internal.AuthenticationStartMessage", body: { mechanism: "PLAIN" } },
    proves: step(`tim ${digest}`),
    errs: step(`tim ${digest.replace("b", "c")}`),
    isUnknown: step(`tom ${hmacMd5("", challenge)}`),
    babbles: step("tim"),
    floods: step(`tim ${"x".repeat(5_000)}`),
  } as const satisfies Record<string, AuthenticateeMessage>;

  const sessions = {
    offered: { phase: "offered", challenge },
    challenged: { phase: "challenged", challenge },
    completed: { phase: "completed", principal: "tim" },
    refused: { phase: "refused", principal: "tim" },
    failed: { phase: "failed", problem: "." },
  } as const satisfies Record<AuthenticatorSession["phase"], AuthenticatorSession>;

  /** Messages that are not listed leave the state unchanged. */
  const table: Record<AuthenticatorSession["phase"], Partial<Record<keyof typeof messages, AuthenticatorSession["phase"]>>> = {
    offered: {
      starts: "challenged",
      startsOtherwise: "failed",
      proves: "failed",
      errs: "failed",
      isUnknown: "failed",
      babbles: "failed",
      floods: "failed",
    },
    challenged: {
      starts: "failed",
      startsOtherwise: "failed",
      proves: "completed",
      errs: "refused",
      isUnknown: "refused",
      babbles: "failed",
      floods: "failed",
    },
    completed: {},
    refused: {},
    failed: {},
  };

  const replies = {
    offered: undefined,
    challenged: "mesos.internal.AuthenticationStepMessage",
    completed: "mesos.internal.AuthenticationCompletedMessage",
    refused: "mesos.internal.AuthenticationFailedMessage",
    failed: "mesos.internal.AuthenticationErrorMessage",
  } as const;

  describe.each(Object.keys(table) as AuthenticatorSession["phase"][])("in phase %s", (phase) => {
    test.each(Object.keys(messages) as (keyof typeof messages)[])("%s", (name) => {
      const after = table[phase][name];
      const { session, reply } = stepSession(sessions[phase], messages[name], secrets);
      expect(session.phase).toBe(after ?? phase);
      expect(reply?.name).toBe(after && replies[after]);
    });
  });
});

describe("the authenticatee", () => {
  const messages = {
    offers: { name: "mesos.internal.AuthenticationMechanismsMessage", body: { mechanisms: ["PLAIN", "CRAM-MD5"] } },
    offersOthers: { name: "mesos.internal.AuthenticationMechanismsMessage", body: { mechanisms: ["PLAIN"] } },
    challenges: { name: "mesos.internal.AuthenticationStepMessage", body: { data: challenge } },
    accepts: { name: "mesos.internal.AuthenticationCompletedMessage", body: {} },
    refuses: { name: "mesos.internal.AuthenticationFailedMessage", body: {} },
    errs: { name: "mesos.internal.AuthenticationErrorMessage", body: { error: "No authenticator loaded" } },
  } as const satisfies Record<string, AuthenticatorMessage>;

  type Phase = Authenticatee["phase"];
  const isEnded = { refuses: "refused", errs: "failed" } as const;
  const outOfTurn = { offers: "failed", offersOthers: "failed", challenges: "failed", accepts: "failed" } as const;
  /** Messages that are not listed leave the state unchanged. */
  const table: Record<Phase, Partial<Record<keyof typeof messages, Phase>>> = {
    asked: { ...isEnded, ...outOfTurn, offers: "started" },
    started: { ...isEnded, ...outOfTurn, challenges: "answered" },
    answered: { ...isEnded, ...outOfTurn, accepts: "completed" },
    completed: {},
    refused: {},
    failed: {},
  };

  describe.each(Object.keys(table) as Phase[])("in phase %s", (phase) => {
    test.each(Object.keys(messages) as (keyof typeof messages)[])("%s", (name) => {
      const before: Authenticatee = phase === "failed" ? { phase, problem: "." } : { phase };
      const { authenticatee, reply } = stepAuthenticatee(before, messages[name], { credential, hmacMd5 });
      expect(authenticatee.phase).toBe(table[phase][name] ?? phase);
      expect(reply !== undefined).toBe(authenticatee.phase !== phase && ["started", "answered"].includes(authenticatee.phase));
    });
  });

  test("responds as specified in RFC 2195", () => {
    const { reply } = stepAuthenticatee({ phase: "started" }, messages.challenges, { credential, hmacMd5 });
    expect(reply?.name === "mesos.internal.AuthenticationStepMessage" && decodeUtf8(reply.body.data)).toBe(`tim ${digest}`);
  });
});

/** Runs both sides together. `order` selects the messages to deliver, so they can be lost, duplicated or reordered. */
function exchange(secret: string, order: readonly number[]) {
  const opened = openSession(challenge);
  let { session } = opened;
  let authenticatee: Authenticatee = { phase: "asked" };
  const toAuthenticatee = [opened.reply as AuthenticatorMessage];
  const toSession: AuthenticateeMessage[] = [];
  for (const pick of order) {
    const isForSession = pick % 2 === 0;
    const inbox = isForSession ? toSession : toAuthenticatee;
    const message = inbox[Math.max(0, inbox.length - 1 - (pick >> 1))];
    if (!message) continue;
    if (isForSession) {
      const next = stepSession(session, message as AuthenticateeMessage, secrets);
      session = next.session;
      if (next.reply) toAuthenticatee.push(next.reply);
    } else {
      const next = stepAuthenticatee(authenticatee, message as AuthenticatorMessage, {
        credential: { principal: "tim", secret },
        hmacMd5,
      });
      authenticatee = next.authenticatee;
      if (next.reply) toSession.push(next.reply);
    }
  }
  return { session, authenticatee };
}

const inTurn = [1, 0, 1, 0, 1];

test("an in-order exchange accepts the correct secret and rejects a wrong one", () => {
  expect(exchange(credential.secret, inTurn)).toEqual({
    session: { phase: "completed", principal: "tim" },
    authenticatee: { phase: "completed" },
  });
  expect(exchange("wrong", inTurn)).toEqual({
    session: { phase: "refused", principal: "tim" },
    authenticatee: { phase: "refused" },
  });
});

const anyOrder = fc.array(fc.oneof({ weight: 3, arbitrary: fc.constantFrom(0, 1) }, fc.nat(7)), { maxLength: 12 });

test("never accepts a wrong secret, whatever the message order", async () => {
  await fc.assert(
    fc.property(anyOrder, fc.string(), (order, secret) => {
      fc.pre(secret !== credential.secret);
      const { session, authenticatee } = exchange(secret, order);
      expect(["offered", "challenged", "refused", "failed"]).toContain(session.phase);
      expect(["asked", "started", "answered", "refused", "failed"]).toContain(authenticatee.phase);
    }),
  );
});

const anyMessage: fc.Arbitrary<AuthenticateeMessage> = fc.oneof(
  fc.record({
    name: fc.constant("mesos.internal.AuthenticationStartMessage" as const),
    body: fc.record({ mechanism: fc.oneof(fc.constant("CRAM-MD5"), fc.string()) }),
  }),
  fc.record({
    name: fc.constant("mesos.internal.AuthenticationStepMessage" as const),
    body: fc.record({
      data: fc.oneof(
        fc.uint8Array(),
        fc.string().map((text) => encodeUtf8(`tim ${text}`)),
      ),
    }),
  }),
);

test("never accepts arbitrary messages as proof", async () => {
  await fc.assert(
    fc.property(fc.array(anyMessage), (messages) => {
      let { session } = openSession(challenge);
      for (const message of messages) ({ session } = stepSession(session, message, secrets));
      expect(["offered", "challenged", "refused", "failed"]).toContain(session.phase);
    }),
  );
});
