/**
 * Reads a user preference. Preferences are stored in cookies because cookies apply to all ports of a host, so the master and
 * Marathon UIs share them. The cookie path is `/` for the same reason.
 */
export function readPreference(name: string): string | undefined {
  if (typeof document === "undefined") return undefined;
  const found = document.cookie.split("; ").find((cookie) => cookie.startsWith(`mesolite-${name}=`));
  return found?.slice(found.indexOf("=") + 1);
}

const yearSeconds = 31_536_000;

export function savePreference(name: string, value: string): void {
  document.cookie = `mesolite-${name}=${value}; path=/; max-age=${yearSeconds}; samesite=lax`;
}
