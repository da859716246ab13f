import { expect, test } from "vitest";
import { unknownCommand } from "./unknown-command.ts";

const commands = ["up", "apply", "can", "explain", "ps"];

test.for([
  ["run", 'use "apply FILE" to start an app, or "job run JOB" to start a job.'],
  ["aply", "did you mean apply?"],
  ["constructor", "available commands are up, apply, can, explain, ps."],
])("%s: %s", ([name, hint]) => {
  expect(unknownCommand(name!, commands)).toBe(`Unknown command "${name}": ${hint} See mesolite --help`);
});
