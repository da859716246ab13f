import { must } from "@mesolite/base";
import { expect, test } from "vitest";
import { parseRange } from "../vips/ipv4-range.ts";
import { taskNsswitchConf, taskResolvConf } from "./resolver-files.ts";

const lines = (machine: string, upstream = ""): string[] =>
  taskResolvConf(must(parseRange("198.18.0.0/16"), "the range"), machine, upstream)
    .split("\n")
    .slice(1, -1);

test("the machine's settings follow the cluster's name server", () => {
  const machine =
    "domain old\nnameserver 10.0.0.1 # a\n;x\nnameserver ::2\nnameserver 10.0.0.3\nsearch a b\noptions rotate ndots:2";
  expect(lines(machine, "nameserver 10.9.9.9")).toEqual([
    "nameserver 198.18.0.1",
    "nameserver 10.0.0.1",
    "nameserver ::2",
    "search a b",
    "options ndots:2",
  ]);
});

test("the server behind systemd-resolved is added for containers", () => {
  expect(lines("nameserver 127.0.0.53", "nameserver 10.9.9.9").slice(1)).toEqual([
    "nameserver 127.0.0.53",
    "nameserver 10.9.9.9",
  ]);
});

test.each([
  ["hosts: files myhostname resolve [!UNAVAIL=return] dns\n", "hosts: files myhostname dns\n"],
  ["passwd: files\nhosts: files resolve\n", "passwd: files\nhosts: files dns\n"],
  ["hosts: files dns # resolve\n", undefined],
])("nsswitch.conf %j", (machine, expected) => {
  expect(taskNsswitchConf(machine)).toBe(expected);
});
