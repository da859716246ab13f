import type { Violation } from "@mesolite/api";

export type { Violation };

/** Why a definition was rejected: it failed parsing (`json`) or validation (`invalid`). Both result in status 422. */
export interface Refused {
  readonly kind: "json" | "invalid";
  readonly violations: readonly Violation[];
}

export function violation(path: string, ...errors: string[]): Violation {
  return { path, errors };
}

/** Merges violations that have the same path, preserving their order. */
export function groupByPath(violations: readonly Violation[]): readonly Violation[] {
  const byPath = new Map<string, string[]>();
  for (const { path, errors } of violations) {
    const known = byPath.get(path);
    if (known) for (const error of errors) known.push(error);
    else byPath.set(path, [...errors]);
  }
  return [...byPath].map(([path, errors]) => ({ path, errors }));
}

/** Prefixes the violations of a nested value with its path. With the prefix "/apps(0)", "/" becomes "/apps(0)". */
export function nested(prefix: string, violations: readonly Violation[]): Violation[] {
  return violations.map((v) => ({ path: v.path === "/" ? prefix : prefix + v.path, errors: v.errors }));
}
