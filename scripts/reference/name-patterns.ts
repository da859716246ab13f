/**
 * Patterns for families of metric and variable names. `{a,b}` stands for each of the listed words, and `<role>` for a part that varies at
 * run time.
 */

/** Returns one regular expression for each combination of the `{a,b}` alternatives. */
export function expandPattern(pattern: string): readonly RegExp[] {
  const choice = /\{([^}]*)\}/.exec(pattern);
  if (choice) return (choice[1] ?? "").split(",").flatMap((word) => expandPattern(pattern.replace(choice[0], word)));
  // A role can be empty or contain slashes. An index is a number, so that PORT<index> does not match PORTS.
  const source = pattern
    .replaceAll(".", "\\.")
    .replaceAll("<role>", ".*")
    .replace(/<(index|number)>/g, "\\d+")
    .replace(/<[^>]*>/g, "[^/]+");
  return [new RegExp(`^${source}$`)];
}
