/**
 * Builds a Content-Disposition header for any file name (RFC 6266). Only ASCII is safe in headers, so other characters become `_`
 * in `filename`, and `filename*` is added if that changed the name.
 */
export function attachment(name: string): string {
  const plain = name.replace(/[^\x20-\x7e]|["\\]/gu, "_");
  if (plain === name) return `attachment; filename="${plain}"`;
  const extended = encodeURIComponent(name).replace(/['()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
  return `attachment; filename="${plain}"; filename*=UTF-8''${extended}`;
}
