import { expect, test } from "vitest";
import { redactUrlIn, redactUrls } from "./redact-urls.ts";

test.each([
  ["from http://ann:sesame@host/a and zk://u:p@zk:2181/m", "from http://***@host/a and zk://***@zk:2181/m"],
  ["https://TOKEN@host/a", "https://***@host/a"],
  ["http://ann:p@ss@host/a", "http://***@host/a"],
  [
    "https://host/a?v=1&X-Amz-Signature=abc&private_token=d failed",
    "https://host/a?v=1&X-Amz-Signature=***&private_token=*** failed",
  ],
  ["master@10.0.0.1:5050 at http://host/tool@1.tgz?v=2", "master@10.0.0.1:5050 at http://host/tool@1.tgz?v=2"],
])("redactUrls: %s", (text, expected) => {
  expect(redactUrls(text)).toBe(expected);
});

test.each([
  ["s3n://KEY:se/cr et@bucket/a", "s3n://***@bucket/a"],
  ["http://ann:p@s/s@host/a", "http://***@host/a"],
  ["ann:sesame@host/a", "***@host/a"],
  ["https://host:8443/tool@1.2.tgz", "https://host:8443/tool@1.2.tgz"],
  ["http://[::1]/a@b", "http://[::1]/a@b"],
  ["/srv/a@b", "/srv/a@b"],
])("redactUrlIn: %s", (url, expected) => {
  expect(redactUrlIn(`could not fetch ${url}`, url)).toBe(`could not fetch ${expected}`);
});
