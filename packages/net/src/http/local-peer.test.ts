import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { isFromOtherUser } from "./local-peer.ts";

test("tells the own user from another one", async ({ skip }) => {
  const server = createServer(({ socket }, response) => void isFromOtherUser(socket).then((is) => response.end(String(is))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${server.address().port}`;
  expect(await (await fetch(url)).text()).toBe("false");
  skip(process.getuid() !== 0, "another user needs root");
  const script = `process.setuid(65534); fetch("${url}").then((response) => response.text()).then(console.log)`;
  expect((await promisify(execFile)(process.execPath, ["-e", script])).stdout).toBe("true\n");
});
