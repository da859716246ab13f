const keyName = /KEY|SECRET|TOKEN|PASS|PWD|CREDENTIAL|SALT|DSN/i;

/**
 * Hides the environment variables that look like keys, and the passwords in URLs, from those who look at the same screen.
 * @param path of the value in its definition
 */
export function maskKeys(value: unknown, path = ""): unknown {
  if (Array.isArray(value)) return value.map((item) => maskKeys(item, path));
  if (typeof value === "object" && value !== null)
    return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, maskKeys(inner, `${path}/${name}`)]));
  if (typeof value !== "string" || value === "") return value;
  const [, name = ""] = /\/env(?:ironment)?\/([^/]+)$/.exec(path) ?? [];
  return keyName.test(name) ? "***" : value.replaceAll(/(:\/\/[^\s:/@]*:)[^\s/@]+@/g, "$1***@");
}
