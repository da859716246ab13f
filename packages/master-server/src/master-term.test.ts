import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defaultMasterFlags } from "@mesolite/master";
import { type LibprocessNode, openLibprocessNode } from "@mesolite/net";
import { silentLog, ThrottledLog } from "@mesolite/runtime";
import { memoryStore } from "@mesolite/service";
import { afterEach, expect, test, vi } from "vitest";
import { MasterTerm } from "./master-term.ts";

let cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
  cleanups = [];
});

/** Opens a node on a free port that records its broken links in `broken`. */
async function nodeOf(broken: string[] = []): Promise<LibprocessNode> {
  const node = await openLibprocessNode({
    host: "127.0.0.1",
    port: 0,
    listener: () => {},
    onMessage: () => {},
    onLinkBroken: (pid) => broken.push(pid),
  });
  cleanups.push(() => node.close(0));
  return node;
}

/** @param messages collects errors and exit reasons */
async function begin(node: LibprocessNode, messages: string[], recordDir?: string): Promise<MasterTerm> {
  const term = await MasterTerm.begin({
    store: memoryStore(),
    mayAct: () => true,
    onBroken: (error) => messages.push(error.message),
    node,
    masterInfo: { id: "m1", ip: 0, port: 5050, pid: node.pid("master"), hostname: "m1" },
    flags: defaultMasterFlags,
    recordDir,
    log: { ...silentLog, error: (message) => messages.push(message) },
    peerLog: new ThrottledLog(() => {}),
    onExit: (message) => messages.push(message),
  });
  return term;
}

test("logs a recording that fails to start, and begins the term anyway", async () => {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-term-"));
  cleanups.push(() => rmSync(dir, { recursive: true }));
  const notADirectory = join(dir, "file");
  writeFileSync(notADirectory, "");
  const errors: string[] = [];
  const term = await begin(await nodeOf(), errors, notADirectory);
  cleanups.push(() => term.end());
  expect(errors).toEqual([
    expect.stringMatching(/^Failed to start recording: (EEXIST|ENOTDIR)\b.*the master continues without it/),
  ]);
  expect(term.core.state.masterInfo?.id).toBe("m1");
});

test("closes connections at the end of a term, so that their messages cannot reach the next term", async () => {
  const broken: string[] = [];
  const [master, agent] = [await nodeOf(), await nodeOf(broken)];
  const term = await begin(master, []);
  agent.link(master.pid("master"));
  agent.send("slave(1)", master.pid("master"), "mesos.internal.PingSlaveMessage", new Uint8Array());
  await vi.waitFor(() => expect(master.stats.received).toBe(1));
  expect(broken).toEqual([]);
  await term.end();
  await vi.waitFor(() => expect(broken).toEqual([master.pid("master")]));
});

test("closes connections at the start of a term, so that messages to the standby cannot reach the leader", async () => {
  const broken: string[] = [];
  const [master, agent] = [await nodeOf(), await nodeOf(broken)];
  agent.link(master.pid("master"));
  agent.send("slave(1)", master.pid("master"), "mesos.internal.PingSlaveMessage", new Uint8Array());
  await vi.waitFor(() => expect(master.stats.received).toBe(1));
  const term = await begin(master, []);
  cleanups.push(() => term.end());
  await vi.waitFor(() => expect(broken).toEqual([master.pid("master")]));
});
