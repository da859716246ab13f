/** Removes the brackets that an IPv6 address has in a URL. */
export function bareHost(host: string): string {
  return host.replace(/^\[|\]$/g, "");
}

/** Returns the destination of a socket for an http:// or https:// URL. */
export function hostAndPortOf({ hostname, port, protocol }: URL): { readonly host: string; readonly port: number } {
  return { host: bareHost(hostname), port: Number(port || (protocol === "https:" ? 443 : 80)) };
}
