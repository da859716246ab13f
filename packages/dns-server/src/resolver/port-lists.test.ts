import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLog } from "@mesolite/runtime";
import { expect, onTestFinished, test } from "vitest";
import { PortLists } from "./port-lists.ts";

function setUp(earlier = "") {
  const resolverDir = mkdtempSync(join(tmpdir(), "port-lists-"));
  onTestFinished(() => rmSync(resolverDir, { recursive: true }));
  if (earlier) writeFileSync(join(resolverDir, "restricted-ports"), earlier);
  const isLocal = ({ agentId }) => agentId === "here";
  const lists = new PortLists({ resolverDir, isLoaded: () => true, localFilter: () => isLocal, log: silentLog });
  onTestFinished(() => lists.stop());
  return {
    set: (id, fields?) => lists.update(id, fields && { id, routes: [], listeners: [], ...fields }),
    expectFile: (name) => expect.poll(() => readFileSync(join(resolverDir, name), "utf8")),
  };
}

test("lists each port of the services that still publish any", async () => {
  const { set, expectFile } = setUp();
  set("/dns", { publishedPorts: ["31053/udp", "31053/tcp"] });
  set("/web", { publishedPorts: ["31080/tcp"] });
  set("/web");
  await expectFile("published-ports").toBe("/dns 31053/udp\n/dns 31053/tcp\n");
});

test("lists this machine's unpublished host ports while they have an access rule", async () => {
  const { set, expectFile } = setUp();
  const ports = [{ hostPort: 31_000 }, { hostPort: 31_001 }, { hostPort: 31_002 }, { containerPort: 80 }, { hostPort: 31_004 }];
  const guarded = (guardedPortIndex) => ({ portIndex: -1, guardedPortIndex, allow: ["10.0.0.1"] });
  const endpoints = new Map(["here", "there"].map((agentId) => [agentId, { id: `web.${agentId}`, agentId, ports }]));
  set("/web", {
    endpoints,
    ports: ["tcp", "tcp", "tcp", "tcp", "udp"].map((protocol) => ({ protocols: [protocol] })),
    routes: [{ portIndex: 0 }, ...[1, 1, 2, 3].map(guarded)],
    extendedListeners: [guarded(4)],
    publishedPorts: ["31002/tcp"],
  });
  await expectFile("restricted-ports").toBe("web.here 31001/tcp 31004/udp /web\n");
  set("/web", { endpoints });
  await expectFile("restricted-ports").toBe("web.here /web\n");
  await expectFile("published-ports").toBe("");
});

test("opens a port whose rule was removed during a restart", async () => {
  const { set, expectFile } = setUp("web.1 31001/tcp /web\n");
  set("/web", { endpoints: new Map([["web.1", { id: "web.1", agentId: "here", ports: [] }]]) });
  await expectFile("restricted-ports").toBe("web.1 /web\n");
});
