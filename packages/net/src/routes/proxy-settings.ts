/**
 * Reads the proxy settings from the environment as libcurl does: `http_proxy`, `https_proxy`, `all_proxy` and `no_proxy`.
 */
import { BlockList, isIP } from "node:net";

export interface FetchProxies {
  /** The proxy for plain HTTP. */
  readonly http?: string;
  readonly https?: string;
  /** The unparsed value of `no_proxy`. */
  readonly except: string;
}

type Variables = Readonly<Record<string, string | undefined>>;

/** @param warn receives a warning for each unusable proxy. The affected URLs are then fetched directly. */
export function fetchProxies(variables: Variables, warn: (message: string) => void): FetchProxies {
  const all = either(variables, "all_proxy");
  // Upper-case HTTP_PROXY is ignored, because web servers set it from a request header.
  const http = proxyUrl(variables["http_proxy"] || all, warn);
  const https = proxyUrl(either(variables, "https_proxy") ?? all, warn);
  return { ...(http && { http }), ...(https && { https }), except: either(variables, "no_proxy") ?? "" };
}

/** Returns the proxy for `url`, or undefined for a direct connection. */
export function proxyOf(url: URL, proxies: FetchProxies): URL | undefined {
  const proxy = url.protocol === "https:" ? proxies.https : proxies.http;
  return proxy === undefined || isExcepted(url, proxies.except) ? undefined : new URL(proxy);
}

/** Returns the proxy that this process's environment sets for `url`. */
export function environmentProxy(url: URL, variables: Variables = process.env): URL | undefined {
  if (bypassesProxy(url, variables)) return undefined;
  return proxyOf(
    url,
    fetchProxies(variables, () => {}),
  );
}

/** A proxy cannot reach this machine's loopback addresses. */
export function bypassesProxy(url: URL, variables: Variables = process.env): boolean {
  return isExcepted(url, `localhost 127.0.0.0/8 ::1 ${either(variables, "no_proxy") ?? ""}`);
}

/**
 * Whether `no_proxy` matches the URL. `example.com`, `.example.com` and `*.example.com` match the domain and its subdomains. An
 * IP address or a range such as `10.0.0.0/8` matches only URLs whose host is an IP address, because host names are not resolved.
 * A port may follow a domain or an address.
 */
function isExcepted(url: URL, except: string): boolean {
  const port = url.port || (url.protocol === "https:" ? "443" : "80");
  const host = bare(url.hostname);
  return except.split(/[\s,]+/).some((entry) => {
    if (entry === "*") return true;
    if (isIP(host) !== 0 && isInRange(host, entry)) return true;
    const [, name = "", onlyPort] = /^(\[[^\]]*\]|[^:]*|.*:.*:.*?)(?::(\d+))?$/.exec(entry.toLowerCase()) ?? [];
    const domain = bare(name.replace(/^\*?\./, ""));
    if (domain === "" || (onlyPort !== undefined && onlyPort !== port)) return false;
    return isIP(host) === 0 ? host === domain || host.endsWith(`.${domain}`) : isInRange(host, domain);
  });
}

/** @param range an address, with or without a prefix length; anything else matches nothing */
function isInRange(address: string, range: string): boolean {
  const [, network = "", prefix] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  const [family, bits] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const prefixBits = Number(prefix ?? bits);
  if (isIP(network) !== isIP(address) || prefixBits > bits) return false;
  const ranges = new BlockList();
  ranges.addSubnet(network, prefixBits, family);
  return ranges.check(address, family);
}

/** Removes the brackets of an IPv6 address and the final dot of a host name. */
function bare(host: string): string {
  return host.replace(/^\[|[\].]$/g, "");
}

function either(variables: Variables, name: string): string | undefined {
  return variables[name] || variables[name.toUpperCase()] || undefined;
}

/** Validates a proxy address and returns it as a URL. The scheme defaults to `http://`, because users often omit it. */
function proxyUrl(text: string | undefined, warn: (message: string) => void): string | undefined {
  if (text === undefined) return undefined;
  const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  if (/^https?:\/\//i.test(url) && URL.canParse(url)) return url;
  const shown = url.replace(/\/\/.*@/, "//…@"); // Hide the credentials, which may include a password.
  warn(`Ignoring the proxy ${shown} from the environment: expected http://HOST:PORT or https://HOST:PORT`);
  return undefined;
}
