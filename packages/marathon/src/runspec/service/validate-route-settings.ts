/** Validates the settings of an `expose` entry that the proxies enforce. */
import { canonicalIpv6, type Exposure, routeSettingNames } from "@mesolite/api";
import { parseRange } from "@mesolite/base";
import { violation, type Violation } from "../failure.ts";
import { absoluteId, checkAppId } from "../path-id.ts";
import { secretNameProblem } from "../secret-uses.ts";
import { listenOf, passwordSecretOf } from "./exposures.ts";
import { isIpv4Address, isValidHost, isValidRoutePath, normaliseHost } from "./route-syntax.ts";

/** Every proxy and DNS server holds the settings of all routes. */
const maxSettingsLength = 256 * 1024;
const maxRedirects = 100;
const maxHeadersLength = 16 * 1024;
const maxHeaders = 50;

export function validateSettingsSize(exposures: readonly Exposure[]): Violation[] {
  if (exposures.flatMap(({ redirectFrom = [] }) => redirectFrom).length > maxRedirects)
    return [violation("/expose", `must not have more than ${maxRedirects} hosts in "redirectFrom" in total`)];
  const { length } = JSON.stringify(exposures.map((one) => routeSettingNames.map((name) => one[name])));
  return length > maxSettingsLength
    ? [violation("/expose", `the settings of all routes must not exceed ${maxSettingsLength / 1024} KiB`)]
    : [];
}

export function validateRouteSettings(exposure: Exposure): Violation[] {
  const { allow, maintenance, rewriteLocation, stripPrefix } = exposure;
  const secret = passwordSecretOf(exposure);
  return [
    ...routeSettingNames.flatMap((name) => (exposure[name] ? at(`/${name}`, modeProblem(exposure, name)) : [])),
    ...validateRanges("/allow", allow),
    ...validateRanges("/maintenance/except", typeof maintenance === "object" ? maintenance.except : []),
    ...at("/basicAuth/secret", secret !== undefined && secretNameProblem(secret)),
    ...at("/rewriteLocation", rewriteLocation && !stripPrefix && 'requires "stripPrefix"'),
    ...validateForwardAuth(exposure),
    ...validateVerification(exposure),
    ...validateResponseHeaders(exposure),
  ];
}

function at(path: string, problem: string | false | undefined): Violation[] {
  return problem ? [violation(path, problem)] : [];
}

function modeProblem(exposure: Exposure, name: string): string | undefined {
  if (exposure.direct) return 'does not apply to a "direct" port, which bypasses the proxies';
  const mode = listenOf(exposure)?.mode ?? "http";
  if (mode === "http" || name === "allow" || (name === "timeoutSeconds" && mode === "tcp")) return undefined;
  return mode === "udp" ? "does not apply to UDP" : 'requires "host", or "mode": "http"';
}

function validateRanges(path: string, entries: readonly string[] = []): Violation[] {
  const index = entries.findIndex((entry) => {
    const [, address = "", bits = "0"] = /^([\d.]+|[\da-f:]+)(?:\/(\d{1,3}))?$/.exec(entry.toLowerCase()) ?? [];
    // `10.0.0.2/2` is a typo that would admit a quarter of all addresses.
    if (isIpv4Address(address) && /\/[0-7]$/.test(entry)) return !parseRange(entry);
    return Number(bits) > (isIpv4Address(address) ? 32 : canonicalIpv6(address) === undefined ? -1 : 128);
  });
  return at(
    `${path}(${index})`,
    index >= 0 && 'must be an IP address or a CIDR range, such as "192.0.2.0/24" or "2001:db8::/32"',
  );
}

function validateForwardAuth({ forwardAuth }: Exposure): Violation[] {
  if (!forwardAuth) return [];
  const { app, path, copyHeaders = [] } = forwardAuth;
  const isPath = isValidRoutePath(path.split("?")[0]!) && /^[!"$-~]+$/.test(path);
  return [
    ...at("/forwardAuth/app", !checkAppId(absoluteId(app)).ok && 'must be the ID of an app or pod, such as "/auth/login"'),
    ...at("/forwardAuth/path", !isPath && 'must be a path with an optional query, such as "/api/verify"'),
    ...copyHeaders.flatMap((name, i) => at(`/forwardAuth/copyHeaders(${i})`, headerNameProblem(name))),
  ];
}

function validateVerification({ verifyInstances, protocol }: Exposure): Violation[] {
  if (!verifyInstances) return [];
  const { serverName, ca } = verifyInstances;
  const isName = isValidHost(normaliseHost(serverName)) && !serverName.includes("*") && !isIpv4Address(serverName);
  const isPem = ca === undefined || (ca.includes("-----BEGIN CERTIFICATE-----") && !ca.includes("PRIVATE KEY"));
  return [
    ...at("/verifyInstances", protocol !== "https" && protocol !== "h2" && 'requires the "protocol" https or h2'),
    ...at("/verifyInstances/serverName", !isName && "must be a DNS name"),
    ...at("/verifyInstances/ca", !isPem && "must contain certificates in PEM format, and no private key"),
  ];
}

function validateResponseHeaders({ responseHeaders = {} }: Exposure): Violation[] {
  const headers = Object.entries(responseHeaders);
  if (headers.length > maxHeaders || headers.flat().join("").length > maxHeadersLength)
    return at("/responseHeaders", `must not exceed ${maxHeaders} headers and ${maxHeadersLength / 1024} KiB`);
  return headers.flatMap(([name, value]) =>
    at(`/responseHeaders/${name}`, headerNameProblem(name) ?? (/[^\t -~]/.test(value) && "must be one line of ASCII text")),
  );
}

const connectionHeader =
  /^(content-length|transfer-encoding|(proxy-)?connection|keep-alive|upgrade|te|trailer|host|http2-settings)$/i;

function headerNameProblem(name: string): string | undefined {
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) return "is not a valid header name";
  return connectionHeader.test(name) ? "cannot be changed, because the proxy manages this header" : undefined;
}
