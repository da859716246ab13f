import { oneLine } from "@mesolite/base";

/** Describes a connection error for the message of a failed check. */
export function networkErrorText(error: unknown): string {
  const { code = "", message = "", errors } = error as { code?: string; message?: string; errors?: readonly unknown[] };
  const known = messages[code];
  if (known !== undefined) return known;
  if (code.startsWith("HPE_")) return `the response is not valid HTTP (${oneLine(message.replace(/^Parse Error: /, ""), 100)})`;
  // Node collects the failures of several addresses in an AggregateError with an empty message.
  if (message === "" && errors?.[0] !== undefined) return networkErrorText(errors[0]);
  return oneLine(message) || code || "unknown error";
}

const messages: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "the connection was closed before the response was complete",
  EPIPE: "the connection was closed before the response was complete",
  EHOSTUNREACH: "no route to this host",
  ENETUNREACH: "no route to this network",
  ETIMEDOUT: "the connection timed out",
  ENOTFOUND: "no such host name",
  EAI_AGAIN: "the DNS lookup failed temporarily",
  EPROTO: "the server does not use TLS",
  EMFILE: "the agent has no file descriptors left",
  EADDRNOTAVAIL: "the address is not available on this machine, or no local port is free",
  HPE_HEADER_OVERFLOW: "the response headers exceed 300 KB",
};
