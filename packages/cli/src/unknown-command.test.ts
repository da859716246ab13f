import { expect, test } from "vitest";
import { unknownCommand } from "./unknown-command.ts";

const commands = ["up", "apply", "can", "explain", "ps"];

test.for([
  ["run", "apply FILE starts an app, and job run JOB a job."],
  ["aply", "did you mean apply?"],
  ["constructor", "it has up, apply, can, explain, ps."],
])("%s: %s", ([name, hint]) => {
  expect(unknownCommand(name!, commands)).toBe(`mesolite has no command "${name}": ${hint} See mesolite --help`);
});
