import { linkSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { must, parseRange } from "@mesolite/base";
import { expect, test } from "vitest";
import { tempDir } from "../../test/test-server.ts";
import { publishedRange, publishResolver, taskNsswitchConf, taskResolvConf, unpublishResolver } from "./resolver-files.ts";

const range = must(parseRange("198.18.0.0/16"), "the range");

const lines = (machine: string): string[] => taskResolvConf(range, machine).split("\n").slice(1, -1);

test("tasks get the machine's search domains and options, but none of its name servers", () => {
  const machine =
    "domain old\nnameserver 10.0.0.1 # a\n;x\nnameserver ::2\nsearch a b\noptions rotate ndots:2 timeout:1 attempts:3";
  expect(lines(machine)).toEqual(["nameserver 198.18.0.1", "search a b", "options ndots:2 attempts:3"]);
});

test("a running command gets the machine's name servers when the resolver is removed", () => {
  const [dir, mounted] = [tempDir(), `${tempDir()}/resolv.conf`];
  publishResolver(dir, range);
  linkSync(`${dir}/resolv.conf`, mounted);
  unpublishResolver(dir);
  expect(readFileSync(mounted, "utf8").replace(/.*\n/, "")).toBe(readFileSync("/etc/resolv.conf", "utf8"));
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
