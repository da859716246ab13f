/** User-facing descriptions of the system errors that a fetch can cause. */
const meanings: Readonly<Record<string, string>> = {
  ENOSPC: "the disk is full",
  EDQUOT: "the disk quota is exceeded",
  EFBIG: "the file exceeds the user's file size limit",
  ENOENT: "the file does not exist on the agent",
  EACCES: "permission denied for the task's user",
  EPERM: "permission denied for the task's user",
  EEXIST: "a file with that name already exists",
  ENOTDIR: "a file with that name already exists",
  ENAMETOOLONG: "the file name is too long; set destPath (output_file)",
  ECONNREFUSED: "connection refused",
  ECONNRESET: "the server closed the connection without a response",
  ENOTFOUND: "unknown host name",
  EAI_AGAIN: "the DNS lookup failed temporarily",
  ETIMEDOUT: "the server is unreachable",
  EHOSTUNREACH: "the server is unreachable",
  ENETUNREACH: "the server is unreachable",
  EPROTO: "the server does not use TLS",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "the server's certificate is signed by an unknown certificate authority",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "the server's certificate is signed by an unknown certificate authority",
  SELF_SIGNED_CERT_IN_CHAIN: "the server's certificate is signed by an unknown certificate authority",
  DEPTH_ZERO_SELF_SIGNED_CERT: "the server's certificate is signed by an unknown certificate authority",
};

/** Returns a one-line description for users, followed by the system's own message. */
export function describeFetchError(error: unknown): string {
  const { code = "", message, errors } = error as NodeJS.ErrnoException & { readonly errors?: readonly unknown[] };
  // An AggregateError contains one error for each IP address that was tried. Describe only the first.
  if (errors?.[0] !== undefined) return describeFetchError(errors[0]);
  const meaning = code.startsWith("HPE_") ? "the response is not valid HTTP" : meanings[code];
  const detail = (message || code || String(error)).replaceAll(/\s+/g, " ");
  return meaning === undefined ? detail : `${meaning} (${detail})`;
}
