import { mkdtempSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, type FlagSpec, type Flags, parseStoutFlags } from "@mesolite/runtime";
import { agentFlags } from "./flags.ts";
import { masterFlags } from "@mesolite/master-server/flags";
import { expect, onTestFinished, test, vi } from "vitest";
import { masterOptionsFromFlags } from "../../master-server/src/master-options-from-flags.ts";
import { startMaster } from "../../master-server/src/server.ts";
import { agentOptionsFromFlags } from "./agent-options-from-flags.ts";
import { startAgent } from "./server.ts";

const log = createLogger({ program: "test", quiet: true });

function flagsOf(specs: readonly FlagSpec[], ...argv: readonly string[]): Flags {
  const given = ["--ip=127.0.0.1", "--no-hostname_lookup", ...argv];
  const outcome = parseStoutFlags({ program: "test", specs, argv: given, env: {}, readFile: () => "", version: "1" });
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return outcome.flags;
}

test("starts as a new agent only if the meta/slaves/latest symlink was removed", async () => {
  const place = mkdtempSync(join(tmpdir(), "mesolite-agent-"));
  onTestFinished(() => rmSync(place, { recursive: true }));
  const master = await startMaster(await masterOptionsFromFlags(flagsOf(masterFlags, "--port=0", "--registry=in_memory"), log));
  onTestFinished(() => master.stop());
  const directories = ["work_dir", "runtime_dir", "fetcher_cache_dir"].map((name) => `--${name}=${place}/${name}`);
  const latest = join(place, "work_dir/meta/slaves/latest");
  const flags = [
    ...directories,
    `--master=${new URL(master.url).host}`,
    "--containerizers=mesos",
    "--isolation=posix/cpu,posix/mem",
  ];

  let port = "0"; // Reused after the first start, because a different port would change the agent's identity.

  /** Returns the IDs of the connected agents. */
  async function connected(): Promise<readonly string[]> {
    const { slaves } = (await (await fetch(`${master.url}/slaves`)).json()) as { slaves: { id: string; active: boolean }[] };
    return slaves.filter(({ active }) => active).map(({ id }) => id);
  }

  /**
   * Starts the agent, waits until it has registered, and stops it.
   * @returns the agent ID
   */
  async function run(): Promise<string> {
    const own = [`--port=${port}`, "--registration_backoff_factor=1ms", "--no-systemd_enable_support"];
    const agent = await startAgent(await agentOptionsFromFlags(flagsOf(agentFlags, ...flags, ...own), log));
    ({ port } = new URL(agent.url));
    try {
      await vi.waitFor(async () => expect(await connected()).toEqual([readlinkSync(latest)]));
      return readlinkSync(latest);
    } finally {
      await agent.stop();
      await vi.waitFor(async () => expect(await connected()).toEqual([]));
    }
  }

  const first = await run();
  expect(await run()).toBe(first);
  rmSync(latest);
  expect(await run()).not.toBe(first);
});
