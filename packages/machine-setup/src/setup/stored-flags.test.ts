import { expect, test } from "vitest";
import { droppedFlags, withAddress } from "./stored-flags.ts";

test("a flag is dropped unless the same daemon gets it again, with any value", () => {
  const stored = { agent: ["--attributes=rack:b", "--resources=mem:1"], proxy: ["--no-https"], dns: ["--port=54"] };
  const next = { agent: ["--Resources=mem:2"], proxy: ["--https", "--port=54"] };
  expect(droppedFlags(stored, next)).toEqual(["--agent.attributes=rack:b", "--dns.port=54"]);
});

test("only the flags that name the machine's own address follow it", () => {
  const flags = (ip: string) => ({ dns: [`--ip=10.0.0.11,${ip}`, `--http_ip=${ip}`, "--resolvers=10.0.0.1"] });
  expect(withAddress(flags("10.0.0.1"), "10.0.0.1", "10.0.0.2")).toEqual(flags("10.0.0.2"));
});
