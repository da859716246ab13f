import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { planLaunch, type PreparedContainer } from "../isolator.ts";
import { type DnsOptions, dockerDnsIsolator } from "./dns-isolator.ts";

async function nameServers(options: DnsOptions, network: string, userNetwork?: string, parent?: string) {
  const container = { spec: { docker: { network, userNetwork }, parent } } as PreparedContainer;
  const plan = await planLaunch([dockerDnsIsolator(options)], container);
  return plan.ok ? plan.value.dns?.nameservers.join() : plan.error;
}

test("--default_container_dns takes precedence over the published resolver, which may appear later", async () => {
  const resolverDir = mkdtempSync(`${tmpdir()}/mesolite-resolver-`);
  onTestFinished(() => rmSync(resolverDir, { recursive: true }));
  const dns = (address: string) => ({ nameservers: [address], search: [], options: [] });
  const dockerDefaults = [
    { network: "USER", dns: dns("10.0.0.1") },
    { network: "USER", networkName: "shop", dns: dns("10.0.0.2") },
  ] as const;
  const options = { resolverDir, dockerDefaults };
  expect(await nameServers(options, "BRIDGE")).toBeUndefined();
  writeFileSync(`${resolverDir}/resolv.conf`, "nameserver 198.18.0.1\n");
  expect(await nameServers(options, "BRIDGE")).toBe("198.18.0.1");
  expect(await nameServers(options, "USER", "shop")).toBe("10.0.0.2");
  expect(await nameServers(options, "USER", "other")).toBe("10.0.0.1");
  expect(await nameServers(options, "HOST", undefined, "pod")).toBe("198.18.0.1");
  expect(await nameServers(options, "BRIDGE", undefined, "pod")).toBeUndefined();
  expect(await nameServers(options, "NONE")).toBeUndefined();
});
