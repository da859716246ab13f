/** The syntax of the host names and paths of routes. Routes are compared in normalized form. */
const maxHostLength = 253;
const hostLabel = /^[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?$/;

export function normaliseHost(host: string): string {
  return host.toLowerCase().replace(/\.$/, "");
}

/** Whether a normalized host is a DNS name, `*.` followed by a DNS name, or `*`. */
export function isValidHost(host: string): boolean {
  if (host === "*") return true;
  const labels = host.replace(/^\*\./, "").split(".");
  return host.length <= maxHostLength && labels.every((label) => hostLabel.test(label));
}

export function isIpv4Address(text: string): boolean {
  const parts = text.split(".");
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255);
}

const maxPathLength = 1024;

/** The characters that a URL path contains without percent-encoding, except `*` and `;`. Each path thus has only one spelling. */
const pathSegment = /^[\w.~!$&'()+,=:@-]+$/;

/** Removes the trailing slash of a valid path. */
export function normaliseRoutePath(path: string): string {
  return path.length > 1 && path.endsWith("/") ? path.slice(0, -1) : path;
}

export function isValidRoutePath(path: string): boolean {
  if (path === "/") return true;
  const [first, ...segments] = normaliseRoutePath(path).split("/");
  const isValidSegment = (segment: string): boolean => pathSegment.test(segment) && segment !== "." && segment !== "..";
  return path.length <= maxPathLength && first === "" && segments.length > 0 && segments.every(isValidSegment);
}
