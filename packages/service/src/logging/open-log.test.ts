import { parseMarathonFlags, parseStoutFlags } from "@mesolite/runtime";
import { expect, test } from "vitest";
import { loggingFlags } from "../flags/common-flags.ts";
import { StartError } from "../lifecycle/daemon.ts";
import { openLog } from "./open-log.ts";

test("reports an unwritable log as one message that names the flag, with exit status 1", () => {
  const argv = ["--log_dir=/proc/nope"];
  const outcome = parseStoutFlags({ program: "m", specs: loggingFlags, argv, env: {}, readFile: () => "", version: "1" });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  const open = () => openLog("mesos-master", outcome.flags);
  expect(open).toThrow(StartError);
  expect(open).toThrow(expect.objectContaining({ exitStatus: 1 }));
  expect(open).toThrow(/^mesos-master: --log_dir=\/proc\/nope: ENOENT.*; choose a directory that this user can write to$/);
});

test("--logging_level sets the minimum severity and accepts several spellings", () => {
  const levelOf = (level: string) => {
    const input = { program: "m", specs: loggingFlags, env: {}, readFile: () => "", version: "1" };
    const outcome = parseMarathonFlags({ ...input, argv: ["--logging_level", level] });
    if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
    return openLog("marathon", outcome.flags, { quiet: true }).level;
  };
  expect([levelOf("debug"), levelOf("warn")]).toEqual(["debug", "warn"]);
  expect(() => levelOf("loud")).toThrow(/^marathon: --logging_level=loud: expected one of /);
});
