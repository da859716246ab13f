import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { createLogger, parseStoutFlags } from "@mesolite/runtime";
import { masterFlags } from "./flags.ts";
import { afterAll, describe, expect, test } from "vitest";
import type { MasterOptions } from "./master-options.ts";
import { masterOptionsFromFlags } from "./master-options-from-flags.ts";

function optionsOf(...flags: readonly string[]): Promise<MasterOptions> {
  const argv = ["--registry=in_memory", "--ip=127.0.0.1", "--port=0", ...flags];
  const input = { program: "mesos-master", specs: masterFlags, argv, env: {}, readFile: () => "", version: "1" };
  const outcome = parseStoutFlags(input);
  if (outcome.kind !== "flags") throw new Error(JSON.stringify(outcome));
  return masterOptionsFromFlags(outcome.flags, createLogger({ program: "mesos-master", quiet: true }));
}

test.each([
  ["agent_ping_timeout", "0secs", "at least 1secs and at most 15mins"],
  ["agent_ping_timeout", "16mins", "at least 1secs and at most 15mins"],
  ["max_agent_ping_timeouts", "0", "1 or more"],
  ["offer_timeout", "-1secs", "0 or more"],
  ["max_completed_frameworks", "-3", "0 or more"],
  ["max_completed_tasks_per_framework", "-3", "0 or more"],
  ["max_unreachable_tasks_per_framework", "-3", "0 or more"],
  ["allocation_interval", "-1secs", "more than 0secs"],
  ["registry_gc_interval", "0secs", "more than 0secs"],
  ["authentication_v0_timeout", "0secs", "more than 0secs"],
  ["max_executors_per_agent", "-1", "0 or more"],
  ["agent_removal_rate_limit", "0/10mins", "a number of agents per duration, such as 1/10mins"],
  ["agent_removal_rate_limit", "10mins", "a number of agents per duration, such as 1/10mins"],
  ["role_sorter", "fair", "drf or random"],
  ["rate_limits", '{"aggregate_default_qps":0}', "more than 0"],
])("rejects --%s=%s with a clear message", async (name, value, expected) => {
  await expect(optionsOf(`--${name}=${value}`)).rejects.toThrow(
    new RegExp(`^(mesos-)?master: --${name}.*: expected ${expected}$`),
  );
});

test("rejects --registry_strict=true, as its help says", async () => {
  await expect(optionsOf("--registry_strict=true")).rejects.toThrow(/^master: --registry_strict=true: .*remove it$/);
  await optionsOf("--registry_strict=false");
});

test("rejects a master address as --zk, and explains the format and that a single master needs none", async () => {
  await expect(optionsOf("--zk=10.0.0.1:5050")).rejects.toThrow(
    /^master: --zk=10\.0\.0\.1:5050: expected a ZooKeeper URL such as zk:\/\/host1:2181,host2:2181\/mesos; to run without ZooKeeper, omit the flag and remove \/etc\/mesos\/zk$/,
  );
  await expect(optionsOf("--zk=zk://me:secret@a:2181")).rejects.toThrow(/^(?!.*secret).*expected a path after the servers/);
});

test("reports an empty --work_dir as empty", async () => {
  await expect(optionsOf("--work_dir=")).rejects.toThrow("master: --work_dir is empty: specify a directory");
});

test("treats an empty --hostname as unset, and rejects an empty --ip instead of listening on all addresses", async () => {
  expect((await optionsOf("--hostname=", "--no-hostname_lookup")).hostname).toBe("127.0.0.1");
  const argv = ["--registry=in_memory", "--ip="];
  const input = { program: "mesos-master", specs: masterFlags, argv, env: {}, readFile: () => "", version: "1" };
  const outcome = parseStoutFlags(input);
  const flags = outcome.kind === "flags" ? outcome.flags : undefined;
  await expect(masterOptionsFromFlags(flags!, createLogger({ program: "m", quiet: true }))).rejects.toThrow("--ip is empty");
});

test("converts a removal rate to an interval, and parses rate limits as JSON with one limit per principal", async () => {
  const { core } = await optionsOf("--agent_removal_rate_limit=2/3hrs", '--rate_limits={"limits":[{"principal":"a","qps":0.5}]}');
  expect([core.agentRemovalIntervalMs, core.rateLimits]).toEqual([5_400_000, { limits: [{ principal: "a", qps: 0.5 }] }]);
  await expect(optionsOf("--rate_limits=50")).rejects.toThrow(/^master: --rate_limits: expected JSON such as \{"limits"/);
  const twice = '--rate_limits={"limits":[{"principal":"a"},{"principal":"a","qps":1}]}';
  await expect(optionsOf(twice)).rejects.toThrow("principal 'a' has two limits");
});

test("accepts the boundary values of the ping flags", async () => {
  const { core } = await optionsOf("--agent_ping_timeout=15mins", "--max_agent_ping_timeouts=1");
  expect([core.agentPingTimeoutMs, core.maxAgentPingTimeouts]).toEqual([900_000, 1]);
  expect((await optionsOf("--agent_ping_timeout=1secs")).core.agentPingTimeoutMs).toBe(1_000);
});

describe("credentials", () => {
  const directory = mkdtempSync(`${tmpdir()}/credentials-`);
  afterAll(() => rmSync(directory, { recursive: true }));
  const file = (name: string, content: string | Uint8Array): string => {
    writeFileSync(`${directory}/${name}`, content, { mode: 0o600 });
    return `${directory}/${name}`;
  };

  test("are read from text or JSON files, including Windows encodings, and never reach the core", async () => {
    const text = file("text", "ann s3cret\r\nbob other\r\n");
    const json = file("json", Buffer.from('\ufeff{"credentials":[{"principal":"ann","secret":"s3cret"}]}', "utf16le"));
    const options = await optionsOf(`--credentials=${text}`, "--authenticate_agents", "--authentication_v0_timeout=3secs");
    expect(options.credentials?.current.get("bob")).toBe("other");
    expect(options.core).toMatchObject({
      mustAuthenticate: { agents: true, frameworks: false },
      authenticationTimeoutMs: 3_000,
    });
    expect((await optionsOf(`--credentials=file://${json}`)).credentials?.current.get("ann")).toBe("s3cret");
    expect(JSON.stringify([options.core, [...options.flagTexts]])).not.toContain("s3cret");
  });

  test("that are missing or malformed fail the start without revealing their contents", async () => {
    await expect(optionsOf(`--credentials=${directory}/none`)).rejects.toThrow(/^master: --credentials=.*none: .*ENOENT/);
    const damaged = file("damaged", "ann my s3cret");
    await expect(optionsOf(`--credentials=${damaged}`)).rejects.toThrow(
      /^(?!.*s3cret)master: --credentials=.*: line 1 has 3 words/,
    );
  });

  test("authentication uses CRAM-MD5 regardless of --authenticators", async () => {
    const { core } = await optionsOf("--authenticators=com_example_kerberos", `--credentials=${file("text", "ann s3cret")}`);
    expect(core.authenticationTimeoutMs).toBe(15_000);
  });

  test.each(["authenticate_frameworks", "authenticate_agents"])(
    "are required for --%s, which would otherwise reject every client",
    async (flag) => {
      await expect(optionsOf(`--${flag}`)).rejects.toThrow(new RegExp(`^master: --${flag}: no credentials are configured`));
    },
  );
});
