import { expect, test } from "vitest";
import { listensOverlap, listenText, parseListen } from "./listen-ports.ts";

test.each([
  ["0.0.0.0:80/TCP", "80"],
  ["5-5/udp", "5/udp"],
  ["127.0.0.1:10-20/udp", "127.0.0.1:10-20/udp"],
  ["[0:0:0:0:0:0:0:1]:1", "[::1]:1"],
  ["[0::0]:1", "[::]:1"],
  ["[FD00:0:0:01::]:1", "[fd00:0:0:1::]:1"],
])("%s is %s", (text, canonical) => expect(listenText(parseListen(text)!)).toBe(canonical));

test.each([
  "",
  "0",
  "65536",
  "2-1",
  "1/sctp",
  "host:1",
  "127.1:1",
  "1.2.3.256:1",
  "0177.0.0.1:1",
  "[1::2::3]:1",
  "[:::]:1",
  "::1:1",
])("rejects %j", (text) => expect(parseListen(text)).toBeUndefined());

test.each([
  ["5", "1-9", true],
  ["5", "127.0.0.1:5", true],
  ["[::1]:5", "[::]:5", true],
  ["5", "5/udp", false],
  ["5", "[::]:5", false],
  ["10.0.0.1:5", "127.0.0.1:5", false],
])("%s overlaps %s: %s", (a, b, expected) => expect(listensOverlap(parseListen(a)!, parseListen(b)!)).toBe(expected));
