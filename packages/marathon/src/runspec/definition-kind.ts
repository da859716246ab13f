/** Infers the kind of a definition from its fields. An array is treated as a list of apps. */
export function definitionKind(definition: unknown): "app" | "pod" | "group" {
  if (typeof definition !== "object" || definition === null || Array.isArray(definition)) return "app";
  if ("containers" in definition && Array.isArray(definition.containers)) return "pod";
  return "apps" in definition || "groups" in definition || "pods" in definition ? "group" : "app";
}
