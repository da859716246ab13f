import { Command } from "commander";
import { afterEach, expect, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { type Addresses, addAddresses } from "./addresses.ts";
import { masterOf } from "./marathons-master.ts";

afterEach(() => vi.unstubAllEnvs());

/** Returns the addresses that a command receives for these arguments. */
async function given(...args: readonly string[]): Promise<Addresses> {
  let seen: Addresses | undefined;
  const program = new Command("mesolite");
  addAddresses(program.command("ps")).action((options: Addresses) => void (seen = options));
  await program.parseAsync(["ps", ...args], { from: "user" });
  if (!seen) throw new Error("the command did not run");
  return seen;
}

/**
 * Starts a mock Marathon that serves `info` at /v2/info.
 * @returns its address
 */
function marathonWith(info: unknown): Promise<string> {
  return serve((request, response) => {
    response.statusCode = request.url === "/v2/info" ? 200 : 404;
    response.end(JSON.stringify(info));
  });
}

const infoOf = (url: string) => ({ marathon_config: { mesos_leader_ui_url: url } });

test("uses Marathon's master if only --marathon is set", async () => {
  const marathon = await marathonWith(infoOf("http://10.0.0.7:5050/"));
  expect(await given("--marathon", marathon)).toEqual({ marathon, master: "http://10.0.0.7:5050" });
  vi.stubEnv("MESOLITE_MARATHON", marathon);
  expect(await given()).toEqual({ marathon, master: "http://10.0.0.7:5050" });
});

test("an explicit master takes precedence over the one that Marathon reports", async () => {
  const marathon = await marathonWith(infoOf("http://10.0.0.7:5050/"));
  expect(await given("--marathon", marathon, "--master", "10.0.0.8:5050")).toEqual({ marathon, master: "http://10.0.0.8:5050" });
  vi.stubEnv("MESOLITE_MASTER", "10.0.0.9:5050");
  expect(await given("--marathon", marathon)).toEqual({ marathon, master: "http://10.0.0.9:5050" });
});

test("both addresses default to localhost", async () => {
  expect(await given()).toEqual({ marathon: "http://127.0.0.1:8080", master: "http://127.0.0.1:5050" });
});

test("leaves the master empty if Marathon has none or reports an invalid URL", async () => {
  for (const info of [{}, infoOf("no URL"), infoOf("javascript:alert(1)"), null])
    expect((await given("--marathon", await marathonWith(info))).master).toBe("");
});

test("reports a Marathon that does not respond", async () => {
  await expect(masterOf("http://127.0.0.1:1")).rejects.toThrow("No response from http://127.0.0.1:1. Set");
});

test("a token overrides a password from the environment, but not one from the command line", async () => {
  for (const [name, value] of Object.entries({ PRINCIPAL: "ann", SECRET: "s", TOKEN: "a.b.c" }))
    vi.stubEnv(`MESOLITE_${name}`, value);
  expect((await given()).master).toBe("http://:a.b.c@127.0.0.1:5050");
  expect((await given("--secret", "typed")).master).toBe("http://ann:typed@127.0.0.1:5050");
  expect((await given("--secret", "typed", "--token", "d.e.f")).master).toBe("http://:d.e.f@127.0.0.1:5050");
});

test("adds the credentials to both addresses, unless an address has its own", async () => {
  const login = ["--principal", "ann", "--secret", "s/c"];
  expect(await given(...login, "--master", "http://bob:x@m:5050")).toMatchObject({
    marathon: "http://ann:s%2Fc@127.0.0.1:8080",
    master: "http://bob:x@m:5050",
  });
  const marathon = await marathonWith(infoOf("http://10.0.0.7:5050/"));
  vi.stubEnv("MESOLITE_PRINCIPAL", "ann");
  vi.stubEnv("MESOLITE_SECRET", "s");
  expect(await given("--marathon", marathon)).toMatchObject({ master: "http://ann:s@10.0.0.7:5050" });
});
