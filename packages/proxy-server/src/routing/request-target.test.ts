import { expect, test } from "vitest";
import { lenientPath, parseRequestTarget } from "./request-target.ts";

test("normalizes the host, and splits the query from the path", () => {
  expect(parseRequestTarget("/a?b?c", "Shop.Test.:80")).toEqual({
    authority: "Shop.Test.:80",
    host: "shop.test",
    path: "/a",
    query: "?b?c",
  });
  expect(parseRequestTarget("HTTP://[::1]:80?x", "ignored")).toMatchObject({ host: "[::1]", path: "/", query: "?x" });
});

test.for([
  ["*", "a"],
  ["/a b", "a"],
  ["/a#/../b", "a"],
  ["/", "a/b"],
  ["/", "*.test"],
  ["/", 'a"'],
  ["http://user@a/", "a"],
  ["ftp://a/", "a"],
])("rejects the URL %s with the host %s", ([url, host]) => expect(parseRequestTarget(url!, host!)).toBeUndefined());

test.for(["/a/..", "/a/./b", "/a/%2E%2e/b", "/a/..%2Fb", "/a%2f../b", "/a/..\\b", "/a/..%5cb", "/a/..;x/b", "/a/..%3b/b"])(
  "finds the dot segment in %s",
  (path) => expect(lenientPath(path)).toBeUndefined(),
);

test.for([
  ["/.well-known/a..b/...", "/.well-known/a..b/..."],
  ["//a;v=1/%62%2Fc", "/a/b/c"],
  ["/caf%C3%A9/%zz%", "/caf%C3%A9/%zz%"],
])("a lenient server reads %s as %s", ([path, expected]) => expect(lenientPath(path!)).toBe(expected));
