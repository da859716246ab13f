export type RepositoryLocation =
  | { readonly kind: "directory" }
  | { readonly kind: "s3" | "rest"; readonly host: string; readonly port: number }
  | { readonly kind: "sftp"; readonly host: string; readonly port: number | undefined; readonly user: string | undefined };

export const repositorySyntax =
  "s3:https://HOST/BUCKET, rest:https://HOST/PATH without a password, sftp:USER@HOST:/PATH, sftp://USER@HOST:PORT//PATH or an absolute directory";

const host = String.raw`(?:(?<name>\w[\w.-]*)|\[(?<ipv6>[\da-fA-F:]+)\])`;
const port = String.raw`(?::(?<port>[1-9]\d{0,4}))?`;
const user = String.raw`(?:(?<user>\w[\w.-]*)@)?`;
const patterns = [
  `^s3:(?:https?://)?${host}${port}/[\\w.-]+(?:/[^?#]*)?$`,
  `^rest:https?://${host}${port}(?:/[^?#@]*)?$`,
  `^sftp://${user}${host}${port}/.+$`,
  `^sftp:${user}${host}:.+$`,
].map((source) => new RegExp(source));

/** Accepts the part of restic's syntax that needs no other program than ssh, and contains no password. */
export function parseRepositoryLocation(text: string): RepositoryLocation | undefined {
  if (/\p{Cc}/u.test(text)) return undefined;
  if (/^\/+[^/]/.test(text)) return { kind: "directory" };
  const parts = patterns.map((pattern) => pattern.exec(text)?.groups).find(Boolean);
  if (!parts || Number(parts["port"]) > 65_535) return undefined;
  const address = { host: parts["name"] ?? parts["ipv6"] ?? "", port: Number(parts["port"]) || undefined };
  if (text.startsWith("sftp:")) return { kind: "sftp", ...address, user: parts["user"] };
  return { kind: text.startsWith("s3:") ? "s3" : "rest", ...address, port: address.port ?? (/^\w+:http:/.test(text) ? 80 : 443) };
}

/** Explains a location that cannot be parsed. It may contain a password, so it is not quoted. */
export function invalidLocationText(text: string): string {
  const advice = /^rest:.*@/s.test(text) ? ". Put the login into backup.rest_user and backup.rest_password" : "";
  return `The backup repository must be ${repositorySyntax}${advice}`;
}
