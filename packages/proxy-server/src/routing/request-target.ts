/** Parses the host and the path of a request. Paths are forwarded as they arrive, so a path with two meanings is rejected. */

export interface RequestTarget {
  /** The `Host` header as the instance receives it. It is empty if an HTTP/1.0 client sent none. */
  readonly authority: string;
  /** Lowercase, and without the port and the trailing dot. */
  readonly host: string;
  readonly path: string;
  /** Empty, or starts with `?`. */
  readonly query: string;
}

const absoluteUrl = /^https?:\/\/([^/?]*)(.*)$/i;
const authorityPattern = /^([\w.-]{0,254}|\[[\da-f:.]{2,45}\])(?::\d{0,5})?$/i;
/** Some servers cut a path at `#`, and others do not. */
const originForm = /^\/[\x21\x22\x24-\x7e\x80-\xff]*$/;

/** Returns undefined if the URL or the host is invalid. A host in the URL overrides the header (RFC 9112, section 3.2.2). */
export function parseRequestTarget(url: string, hostHeader: string): RequestTarget | undefined {
  let authority = hostHeader;
  if (!url.startsWith("/")) {
    const [, urlAuthority, rest] = absoluteUrl.exec(url) ?? [];
    if (!urlAuthority || rest === undefined) return undefined;
    authority = urlAuthority;
    url = rest.startsWith("/") ? rest : `/${rest}`;
  }
  const name = authorityPattern.exec(authority)?.[1];
  if (name === undefined || !originForm.test(url)) return undefined;
  const host = (name.endsWith(".") ? name.slice(0, -1) : name).toLowerCase();
  const queryStart = url.indexOf("?");
  if (queryStart < 0) return { authority, host, path: url, query: "" };
  return { authority, host, path: url.slice(0, queryStart), query: url.slice(queryStart) };
}

const unusualPath = /[%\\;]|\/[./]/;
/** Unreserved characters, and the characters that separate segments or parameters. */
const significantCharacter = /[\w.~/\\;-]/;

/**
 * Returns the path as a lenient server would read it: with escapes decoded, backslashes as slashes, without `;parameters`, and
 * without empty segments.
 * @returns undefined if that path has a `.` or `..` segment, with which a client could leave the prefix of a route
 */
export function lenientPath(path: string): string | undefined {
  if (!unusualPath.test(path)) return path;
  const decoded = path.replace(/%[\da-f]{2}/gi, (escape) => {
    const character = String.fromCharCode(Number.parseInt(escape.slice(1), 16));
    return significantCharacter.test(character) ? character : escape;
  });
  const segments = decoded.split(/[/\\]/).map((segment) => segment.split(";", 1)[0]);
  if (segments.includes(".") || segments.includes("..")) return undefined;
  return `/${segments.filter((segment) => segment !== "").join("/")}`;
}

/** Returns a prefix without its trailing slash. The prefix `/` becomes the empty string. */
export function barePrefix(prefix: string): string {
  return prefix.endsWith("/") ? prefix.slice(0, -1) : prefix;
}

/** Removes a bare prefix of whole segments. Returns undefined if the path does not start with it. */
export function withoutPrefix(path: string, prefix: string): string | undefined {
  if (prefix === "" || !path.startsWith(prefix)) return undefined;
  if (path.length === prefix.length) return "/";
  return path[prefix.length] === "/" ? path.slice(prefix.length) : undefined;
}
