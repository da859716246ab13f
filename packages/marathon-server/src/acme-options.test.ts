import { expect, test } from "vitest";
import { acmeOptionsFromFlags } from "./acme-options.ts";

const optionsOf = (flags: object, hasKey: boolean) => acmeOptionsFromFlags({ acme_dns_domains: [], ...flags }, hasKey);

test("ACME is disabled by default, and the shorthands expand to URLs", () => {
  expect(optionsOf({}, true)).toBeUndefined();
  expect(optionsOf({ acme_directory: "letsencrypt" }, true)?.directory).toMatch(/^https:\/\/acme-v02\./);
  expect(optionsOf({ acme_directory: "letsencrypt-staging" }, true)?.directory).toMatch(/^https:\/\/acme-staging-v02\./);
});

const acme_directory = "https://127.0.0.1:1/dir";
const dns = { acme_dns_provider: "exec", acme_dns_domains: ["Example.com."] };

test("the DNS provider's environment has one variable in each line", () => {
  const acme_dns_environment = '# Comment\r\nA=b=#c\r\n\nexport B="d e"';
  expect(optionsOf({ acme_directory, ...dns, acme_dns_environment }, true).dns).toEqual({
    provider: "exec",
    domains: ["example.com"],
    environment: { A: "b=#c", B: "d e" },
    legoOptions: [],
  });
});

test.each([
  [dns, true, "requires --acme_directory"],
  [{ acme_directory, acme_dns_provider: "exec" }, true, "requires --acme_dns_domains"],
  [{ acme_directory, ...dns, acme_dns_provider: "manual" }, true, "other than manual"],
  [{ acme_dns_domains: ["*.example.com"] }, true, "expected a domain"],
  [{ acme_dns_options: "--domains=a.test" }, true, "expected DNS options"],
  [{ acme_dns_environment: "A=b\nhunter2" }, true, /^marathon: --acme_dns_environment: expected NAME=VALUE in line 2$/],
  [{ acme_directory: "http://127.0.0.1:1/dir" }, true, "an https:// URL"],
  [{ acme_email: "a@example.com" }, true, "--acme_email: this flag requires --acme_directory"],
  [{ acme_directory, acme_email: "a" }, true, "one email address"],
  [{ acme_directory, acme_ca_file: import.meta.filename }, true, "cannot read a certificate"],
  [{ acme_directory }, false, "--secret_key_file is required"],
])("rejects %j", (flags, hasKey, message) => {
  expect(() => optionsOf(flags, hasKey)).toThrow(message);
});
