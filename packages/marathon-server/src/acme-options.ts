import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isValidHost, normaliseHost } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { StartError, type OptionalParts } from "@mesolite/service";
import { exitStatus } from "./exit-status.ts";
import type { MarathonServerFlags } from "./flags.ts";

export interface AcmeOptions {
  /** The URL of the CA's directory. */
  readonly directory: string;
  readonly email?: string | undefined;
  /** The CAs to trust for the directory's HTTPS server, in PEM format. Default: those that the machine trusts. */
  readonly ca?: string | undefined;
  /** Undefined if wildcard certificates are disabled. */
  readonly dns?: AcmeDnsOptions | undefined;
}

export interface AcmeDnsOptions {
  /** The name of a DNS provider in lego. */
  readonly provider: string;
  /** Wildcards are ordered only for these domains and their subdomains. */
  readonly domains: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly legoOptions: readonly string[];
}

type AcmeFlags = Pick<MarathonServerFlags, Extract<keyof MarathonServerFlags, `acme_${string}`>>;

const shorthands = new Map([
  ["letsencrypt", "https://acme-v02.api.letsencrypt.org/directory"],
  ["letsencrypt-staging", "https://acme-staging-v02.api.letsencrypt.org/directory"],
]);

/**
 * Returns undefined if ACME is disabled, or if its CA file has become unreadable.
 * @throws StartError that names the invalid flag
 */
export function acmeOptionsFromFlags(flags: AcmeFlags, hasSecretKey: boolean, parts?: OptionalParts): AcmeOptions | undefined {
  const [value, email, caFile] = [flags.acme_directory, flags.acme_email, flags.acme_ca_file];
  const dns = dnsOptionsOf(flags);
  if (value === undefined) {
    if (dns) throw invalid("--acme_dns_provider", "this flag requires --acme_directory");
    if (email === undefined && caFile === undefined) return void parts?.worked("acme", undefined);
    throw invalid(email === undefined ? "--acme_ca_file" : "--acme_email", "this flag requires --acme_directory");
  }
  const directory = shorthands.get(value) ?? value;
  if (!directory.startsWith("https://") || !URL.canParse(directory))
    throw invalid(`--acme_directory=${value}`, "expected letsencrypt, letsencrypt-staging or an https:// URL");
  if (email !== undefined && !/^[^\s@,]+@[^\s@,]+$/.test(email))
    throw invalid(`--acme_email=${email}`, "expected one email address");
  if (!hasSecretKey) throw invalid("--acme_directory", "certificates are stored encrypted, so --secret_key_file is required");
  const open = (): AcmeOptions => ({ directory, email, ca: caFile === undefined ? undefined : readCa(caFile), dns });
  return parts ? parts.open("acme", caFile, open) : open();
}

/** The other flags are accepted without a provider, so that an administrator can store the credentials first. */
function dnsOptionsOf(flags: AcmeFlags): AcmeDnsOptions | undefined {
  const provider = flags.acme_dns_provider;
  const environment = parseEnvironment(flags.acme_dns_environment ?? "");
  const domains = flags.acme_dns_domains.map(normaliseHost);
  const wrongDomain = domains.find((domain) => domain.startsWith("*") || !isValidHost(domain));
  if (wrongDomain !== undefined) throw invalid(`--acme_dns_domains=${wrongDomain}`, "expected a domain such as example.com");
  const legoOptions = flags.acme_dns_options?.match(/\S+/g) ?? [];
  if (!legoOptions.every((word) => /^--dns[.-]/.test(word)))
    throw invalid("--acme_dns_options", "expected DNS options of lego, such as --dns.resolvers=192.0.2.1:53");
  if (provider === undefined) return undefined;
  if (!/^[a-z][a-z0-9-]*$/.test(provider) || provider === "manual")
    throw invalid(`--acme_dns_provider=${provider}`, "expected a provider from `lego dnshelp` other than manual");
  if (domains.length === 0) throw invalid("--acme_dns_provider", "this flag requires --acme_dns_domains");
  return { provider, domains, environment, legoOptions };
}

/** An error never quotes the text. */
function parseEnvironment(text: string): Record<string, string> {
  const entries = text.split("\n").flatMap((line, index): [string, string][] => {
    if (/^\s*(#|$)/.test(line)) return [];
    const [, name, value = ""] = /^(?:export )?([A-Za-z_]\w*)=(\P{Cc}*)$/u.exec(line.trim()) ?? [];
    if (name === undefined) throw invalid("--acme_dns_environment", `expected NAME=VALUE in line ${index + 1}`);
    return [[name, value.replace(/^(["'])(.*)\1$/, "$2")]];
  });
  return Object.fromEntries(entries);
}

function readCa(path: string): string {
  try {
    const text = readFileSync(path, "utf8");
    void new X509Certificate(text); // Throws if the file has no certificate.
    return text;
  } catch (error) {
    throw invalid(`--acme_ca_file=${path}`, `cannot read a certificate in PEM format: ${errorMessage(error)}`);
  }
}

function invalid(flag: string, problem: string): StartError {
  return new StartError(`marathon: ${flag}: ${problem}`, exitStatus.invalidFlag);
}
