import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { HttpRequest } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { Terminals } from "./terminals.ts";

test("counts terminals that are still waiting for their agent toward the limit", async () => {
  const agent = createServer(() => {}); // This agent never responds.
  agent.listen(0, "127.0.0.1");
  await once(agent, "listening");
  const address = `127.0.0.1:${(agent.address() as AddressInfo).port}`;
  const terminals = new Terminals(() => ({ container: { value: "c" }, address }));
  const open = (): Promise<unknown> => terminals.open({ query: new URLSearchParams(), headers: {} } as unknown as HttpRequest);
  const waiting = Array.from({ length: 100 }, () => open().catch(() => {}));
  onTestFinished(async () => {
    agent.closeAllConnections();
    agent.close();
    await Promise.all(waiting);
  });
  await expect(open()).rejects.toThrow("The limit of 100 open terminals is reached: close one first");
});
