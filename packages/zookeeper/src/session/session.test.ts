import { describe, expect, test } from "vitest";
import { decodeConnectRequest } from "../testing/decode-request.ts";
import { encodeConnectReply, encodeHeader, encodeWatchEvent } from "../testing/encode-reply.ts";
import { leaseMs } from "./lease.ts";
import type { SessionEffect } from "./messages.ts";
import {
  timeoutMs,
  key,
  Bench,
  reach,
  read,
  write,
  lost,
  kinds,
  only,
  states,
  failures,
  packets,
  dataReply,
} from "../testing/session-bench.ts";

describe("connections", () => {
  test("the first handshake requests a new session, and later ones resume it with the last transaction seen", () => {
    const bench = new Bench();
    bench.step({ kind: "started" });
    const hello = (effects: readonly SessionEffect[]) =>
      decodeConnectRequest(Buffer.from(only(effects, "send")[0]!.bytes).subarray(4));
    expect(hello(bench.step({ kind: "connectionOpened" }))).toMatchObject({ lastZxid: 0n, timeoutMs, session: { id: 0n } });
    const welcome = bench.frame(encodeConnectReply({ timeoutMs, session: key }));
    expect(only(welcome, "changeState")[0]?.state).toMatchObject({ kind: "connected", session: key, timeoutMs });
    bench.submit(1, { ...read, watch: false });
    bench.frame(dataReply(1));
    bench.step(lost);
    expect(hello(bench.step({ kind: "connectionOpened" }))).toMatchObject({ lastZxid: 9n, session: key });
  });

  test("tries each server once without delay, then backs off for at most a second", () => {
    const bench = new Bench();
    const tried = only(bench.step({ kind: "started" }), "connect").map(({ server }) => server.host);
    const waits: number[] = [];
    for (let i = 0; i < 12; i++) {
      let effects = bench.step(lost);
      const wakeAtMs = bench.session.wakeAtMs();
      if (only(effects, "connect").length === 0) {
        waits.push(wakeAtMs - bench.nowMs);
        effects = bench.at(wakeAtMs);
      }
      tried.push(...only(effects, "connect").map(({ server }) => server.host));
    }
    expect(new Set(tried.slice(0, 2))).toEqual(new Set(["a", "b"]));
    expect(tried).toEqual(tried.map((_, i) => tried[i % 2]));
    expect(waits).toHaveLength(6);
    expect(waits[0]).toBeLessThanOrEqual(100);
    expect(waits[5]).toBeGreaterThanOrEqual(500);
    for (const wait of waits) expect(wait).toBeLessThanOrEqual(1000);
  });

  test("backs off from servers that disconnect right after the handshake, but reconnects immediately after a stable connection", () => {
    const bench = new Bench().goOnline();
    const waits: number[] = [];
    for (let i = 0; i < 8; i++) {
      const effects = bench.step(lost);
      waits.push(only(effects, "connect").length > 0 ? 0 : bench.session.wakeAtMs() - bench.nowMs);
      if (waits.at(-1)! > 0) bench.at(bench.session.wakeAtMs());
      bench.greet();
    }
    expect(waits.map((wait) => wait > 0)).toEqual([false, true, false, true, false, true, false, true]);
    expect(waits[7]).toBeGreaterThan(waits[1]!);
    bench.nowMs += 1000;
    expect(kinds(bench.step(lost))).toEqual(["disconnect", "changeState", "connect"]);
    expect(bench.session.wakeAtMs()).toBe(bench.nowMs + timeoutMs / 6);
  });

  test("times out an unresponsive server, within a sixth of the session in the first round with two servers", () => {
    const bench = reach["greeting"]!();
    expect(bench.session.wakeAtMs()).toBe(timeoutMs / 6);
    expect(kinds(bench.at(timeoutMs / 6))).toEqual(["disconnect", "connect"]);
  });

  test("sends credentials on every connection and confirms them once", () => {
    const bench = new Bench();
    bench.step({ kind: "authAdded", id: 5, scheme: "digest", auth: new Uint8Array([1]) });
    bench.step({ kind: "started" });
    bench.step({ kind: "connectionOpened" });
    const sent = bench.frame(encodeConnectReply({ timeoutMs, session: key }));
    expect(packets(sent)).toMatchObject([{ kind: "auth", scheme: "digest" }]);
    expect(only(bench.frame(encodeHeader(-4, 0n, 0)), "answer")).toMatchObject([{ id: 5 }]);
    bench.step(lost);
    bench.step({ kind: "connectionOpened" });
    expect(packets(bench.frame(encodeConnectReply({ timeoutMs, session: key })))).toMatchObject([{ kind: "auth" }]);
    expect(bench.frame(encodeHeader(-4, 0n, 0))).toEqual([]);
  });
});

describe("a server that closes the connection after the connect request", () => {
  /** Connects to the next server, after the backoff if there is one. */
  const drop = (bench: Bench, effects = bench.step(lost)): void => {
    if (only(effects, "connect").length === 0) bench.at(bench.session.wakeAtMs());
  };
  const hello = (bench: Bench) => {
    const [sent] = only(bench.step({ kind: "connectionOpened" }), "send");
    return decodeConnectRequest(Buffer.from(sent!.bytes).subarray(4));
  };
  const offline = (): Bench => {
    const bench = new Bench().goOnline();
    bench.submit(1, { ...read, watch: false });
    bench.frame(dataReply(1));
    drop(bench);
    return bench;
  };
  /** A session that has seen transaction 9, has lost its connection, and may have expired. */
  const atRisk = (): Bench => {
    const bench = offline();
    drop(bench, bench.at(timeoutMs * 0.95));
    return bench;
  };
  const granted = encodeConnectReply({ timeoutMs, session: key });

  test("is retried normally while the session is guaranteed to be alive, because it may still be starting", () => {
    const bench = offline();
    for (let i = 0; i < 3; i++) {
      expect(hello(bench).lastZxid).toBe(9n);
      drop(bench);
    }
  });

  test("expires the session if it knows the session but lacks transactions that we saw", () => {
    const bench = atRisk();
    expect(hello(bench).lastZxid).toBe(9n);
    drop(bench);
    expect(hello(bench)).toMatchObject({ lastZxid: 0n, session: key });
    expect(packets(bench.frame(granted))).toEqual([{ kind: "ping" }]);
    expect(states(bench.frame(encodeHeader(-2, 8n, 0)))).toEqual(["expired"]);
  });

  test("resumes the session if it has every transaction that we saw", () => {
    const bench = atRisk();
    hello(bench);
    for (let i = 0; i < 3; i++) {
      drop(bench);
      expect(hello(bench).lastZxid).toBe(0n);
    }
    expect(states(bench.frame(granted))).toEqual([]);
    expect(states(bench.frame(encodeHeader(-2, 9n, 0)))).toEqual(["connected"]);
    drop(bench);
    expect(hello(bench).lastZxid).toBe(9n);
  });

  test("raises no doubt about the history if the connection never opened", () => {
    const bench = atRisk();
    for (let i = 0; i < 5; i++) drop(bench);
    expect(hello(bench).lastZxid).toBe(9n);
  });
});

describe("time", () => {
  const pingReply = encodeHeader(-2, 1n, 0);

  test("the lease is the session timeout minus a margin of one twentieth, and at least 100 ms", () => {
    expect([10_000, 2000, 1000, 100].map(leaseMs)).toEqual([9500, 1900, 900, 0]);
  });

  test("pings every quarter of the session timeout regardless of traffic, with one ping outstanding at most", () => {
    const bench = new Bench().goOnline();
    expect(bench.session.wakeAtMs()).toBe(750);
    bench.at(700);
    bench.submit(1, write);
    expect(packets(bench.at(750))).toEqual([{ kind: "ping" }]);
    expect(bench.session.wakeAtMs()).toBe(2000);
    bench.at(1100);
    bench.frame(encodeHeader(1, 1n, 0));
    bench.frame(pingReply);
    expect(packets(bench.at(1850))).toEqual([{ kind: "ping" }]);
  });

  test("drops the connection after two thirds of the session timeout in silence, before the session is at risk", () => {
    const bench = new Bench().goOnline();
    bench.submit(1, write, { deadlineMs: 1e9 });
    bench.submit(2, read);
    const effects = bench.at(2000);
    expect(failures(effects)).toEqual(["1 OutcomeUnknown", "2 ConnectionLoss"]);
    expect(only(effects, "changeState")[0]?.state).toMatchObject({ kind: "suspended", safeUntilMs: 2850, atRisk: false });
    expect(bench.session.safeForMs(2000)).toBe(850);
    bench.greet();
    expect(bench.session.safeForMs(2000)).toBe(2850);
  });

  test("reports the risk once when the lease expires", () => {
    const bench = new Bench().goOnline();
    bench.step(lost);
    expect(kinds(bench.at(2849))).not.toContain("reportRisk");
    const effects = bench.at(2850);
    expect(kinds(effects)).toContain("reportRisk");
    expect(only(effects, "changeState")[0]?.state).toMatchObject({ kind: "suspended", atRisk: true });
    expect(bench.session.safeForMs(2850)).toBe(0);
    expect(kinds(bench.at(2900))).not.toContain("reportRisk");
    expect(bench.session.safeForMs(0)).toBe(0);
  });

  test("an answered ping renews the lease from the previous ping, if that was answered a quarter of the session timeout earlier", () => {
    const bench = new Bench().goOnline();
    bench.at(1000);
    bench.at(1010);
    bench.frame(pingReply); // This proves no more than the handshake did.
    expect(bench.session.safeForMs(1010)).toBe(2850 - 1010);
    bench.at(2000);
    bench.at(2500);
    bench.frame(pingReply);
    expect(bench.session.safeForMs(2500)).toBe(1000 + 2850 - 2500);
    expect(bench.session.wakeAtMs()).toBe(2500 + 750);
  });

  test("other responses keep the connection alive, but only pings renew the lease", () => {
    const bench = new Bench().goOnline();
    bench.at(1900);
    bench.submit(1, read);
    bench.frame(dataReply(1));
    bench.frame(encodeWatchEvent("created", "/x"));
    expect(kinds(bench.at(2000))).not.toContain("disconnect");
    expect(kinds(bench.at(2850))).toEqual(["reportRisk", "disconnect", "changeState", "connect"]);
  });

  test("after a process pause, buffered responses do not hide that the lease has expired", () => {
    const bench = new Bench().goOnline();
    bench.at(1000);
    bench.nowMs = 9000;
    expect(kinds(bench.frame(pingReply))).toEqual(["reportRisk", "disconnect", "changeState", "connect"]);
  });

  test("a recovered session can be at risk again", () => {
    const bench = reach["atRisk"]!().greet();
    const start = bench.nowMs;
    expect(bench.session.safeForMs(start)).toBe(2850);
    expect(kinds(bench.at(start + 2850))).toContain("reportRisk");
  });

  test("an unexpected expiry is also reported as a risk", () => {
    const bench = new Bench().goOnline();
    bench.step(lost);
    bench.step({ kind: "connectionOpened" });
    const effects = bench.frame(encodeConnectReply({ timeoutMs: 0, session: { id: 0n, password: new Uint8Array(16) } }));
    expect(kinds(effects)).toEqual(["disconnect", "reportRisk", "changeState"]);
    expect(states(effects)).toEqual(["expired"]);
  });
});

test("reports connected again when a ping proves that a session at risk is alive", () => {
  const bench = new Bench().goOnline();
  bench.step(lost);
  let effects = bench.at(2850);
  while (only(effects, "connect").length === 0) effects = bench.at(bench.session.wakeAtMs());
  bench.step({ kind: "connectionOpened" });
  bench.nowMs += 2900; // The handshake response is now too late to renew the lease.
  expect(states(bench.frame(encodeConnectReply({ timeoutMs, session: key })))).toEqual(["connected"]);
  expect(bench.session.safeForMs(bench.nowMs)).toBe(0);
  const reported: string[][] = [];
  for (let ping = 0; ping < 3; ping++) {
    bench.at(bench.session.wakeAtMs());
    reported.push(states(bench.frame(encodeHeader(-2, 1n, 0))));
  }
  expect(reported).toEqual([[], ["connected"], []]);
  expect(bench.session.safeForMs(bench.nowMs)).toBeGreaterThan(0);
});
