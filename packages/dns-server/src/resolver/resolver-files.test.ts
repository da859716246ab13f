import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { must } from "@mesolite/base";
import { expect, test } from "vitest";
import { tempDir } from "../../test/test-server.ts";
import { parseRange } from "../vips/ipv4-range.ts";
import { publishedRange, publishResolver, taskNsswitchConf, taskResolvConf, unpublishResolver } from "./resolver-files.ts";

const range = must(parseRange("198.18.0.0/16"), "the range");

const lines = (machine: string, upstream = ""): string[] => taskResolvConf(range, machine, upstream).split("\n").slice(1, -1);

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

test("the published files can be published again and removed", () => {
  const dir = tempDir();
  publishResolver(dir, range);
  publishResolver(dir, range);
  expect(publishedRange(dir)).toEqual(range);
  unpublishResolver(dir);
  expect(readdirSync(dir)).toEqual([]);
});

test.each(["resolv.conf", "nsswitch.conf"])("another program's %s is neither overwritten nor removed", (name) => {
  const dir = tempDir();
  writeFileSync(`${dir}/${name}`, "# The machine's own file\n");
  expect(() => publishResolver(dir, range)).toThrow("--resolver_dir");
  unpublishResolver(dir);
  expect(readdirSync(dir)).toEqual([name]);
  expect(readFileSync(`${dir}/${name}`, "utf8")).toBe("# The machine's own file\n");
});
