import { expect, test } from "vitest";
import { remedyFor } from "./task-failure.ts";

test.each([
  ["Memory limit exceeded: Requested: 64MB Maximum Used: 64MB\n\nMEMORY STATISTICS:\nuser 1", /^raise its mem/],
  ["Command exited with status 127", /no such program/],
  ["Command exited with status 126", /can't be executed/],
  ["Command exited with status 1", /^mend what ends its tasks/],
  ['Failed to launch container: can\'t run as user "ghost": this machine has no user', /^name a user/],
  ["Failed to launch container: can't pull the image nobody/nothing:1", /^correct its image/],
  ["Failed to fetch http://127.0.0.1:1/x: 404", /^correct what it fetches/],
])("%j: %s", (message, advice) => expect(remedyFor(message)).toMatch(advice));
