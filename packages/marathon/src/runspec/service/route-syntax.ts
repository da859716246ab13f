/** The syntax of the values in routes and listeners. */
export { isIpv4Address, isValidHost, isValidRoutePath, normaliseHost, normaliseRoutePath } from "@mesolite/api";

export function isValidProxyGroup(group: string): boolean {
  return /^[\w.-]{1,63}$/.test(group);
}

/** Parses a port number from 1 to 65535. */
export function parsePort(text: string): number | undefined {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port >= 1 && port <= 65_535 ? port : undefined;
}
