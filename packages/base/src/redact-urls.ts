/** Removes credentials from URLs before they are logged or reported. */

const mask = "***";

/** Matches the credentials in a URL. The match includes the user name, because that is often a token. */
const login = /(:\/\/)[^\s/]*@/g;
const secretParameter = /([?&][\w.-]{0,32}(?:pass|pwd|secret|token|sig|key|credential)[\w.-]{0,32}=)[^&\s"']+/gi;

/** Masks `user:password@` and query parameters with names such as `token` or `X-Amz-Signature` in all URLs of a text. */
export function redactUrls(text: string): string {
  return text.replace(login, `$1${mask}@`).replace(secretParameter, `$1${mask}`);
}

/**
 * Like `redactUrls`, for a text that mentions the given `url`. Because the URL is known, this function can also mask a password
 * that contains an unescaped `/` or space. It also masks the part of the password after the last `/`, which can appear in a file
 * name that was derived from the URL.
 */
export function redactUrlIn(text: string, url: string): string {
  const known = loginOf(url);
  if (known === undefined) return redactUrls(text);
  const parts = [known, known.slice(known.lastIndexOf("/") + 1)].filter((part) => part !== "");
  return redactUrls(parts.reduce((rest, part) => rest.replaceAll(`${part}@`, `${mask}@`), text));
}

/**
 * Returns the text between the scheme and the last `@`. Returns undefined if that `@` belongs to the path, as in
 * `https://host:8443/tool@1.2.tgz`.
 */
function loginOf(url: string): string | undefined {
  const rest = url.replace(/^[a-z][a-z0-9+.-]*:\/\//i, "");
  const at = rest.lastIndexOf("@");
  const [authority = ""] = rest.split("/", 1);
  const isHostAndPort = /^(\[[^\]]*\]|[^:@]*)(:\d+)?$/.test(authority);
  return at < 0 || isHostAndPort ? undefined : rest.slice(0, at);
}
