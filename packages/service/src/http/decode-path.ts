/** Decodes a percent-encoded request path. A malformed path is returned unchanged and so matches no route. */
export function decodePath(path: string): string {
  if (!path.includes("%")) return path;
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
