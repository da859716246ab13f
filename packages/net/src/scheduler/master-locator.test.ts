import { expect, onTestFinished, test, vi } from "vitest";
import { useClusterTls } from "../tls/tls.ts";
import { masterLocator } from "./master-locator.ts";

/** Returns the master URL that a process with these environment variables would use, or the error. */
function urlWith(variables: Record<string, string>, address: string): string | undefined {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  useClusterTls(undefined);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    useClusterTls(undefined);
  });
  const locator = masterLocator(address, {
    readFile: () => "",
    watchOf: () => ({ watchLeader: async () => ({ stop: () => {} }) }),
  });
  return locator.ok ? locator.value.current() : locator.error;
}

test("an address without a scheme uses the cluster's scheme", () => {
  expect(urlWith({ LIBPROCESS_SSL_ENABLED: "true" }, "m:5050")).toBe("https://m:5050");
  expect(urlWith({ LIBPROCESS_SSL_ENABLED: "true" }, "http://m:5050")).toBe("http://m:5050");
});

test.each(["m:5050", "zk://z:2181/mesos"])("reports an invalid variable before contacting %s", (address) => {
  expect(urlWith({ LIBPROCESS_SSL_ENABLED: "yes" }, address)).toBe("LIBPROCESS_SSL_ENABLED=yes: expected true or false");
});
