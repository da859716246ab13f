import { savePreference, readPreference } from "./preferences.ts";

export type Scheme = "light" | "dark";

const systemIsDark = typeof matchMedia === "undefined" ? undefined : matchMedia("(prefers-color-scheme: dark)");
const listeners = new Set<() => void>();

/** Returns the colour scheme that the user chose, or else the system's. */
export function schemeNow(): Scheme {
  const scheme = readPreference("theme");
  if (scheme === "light" || scheme === "dark") return scheme;
  return systemIsDark?.matches ? "dark" : "light";
}

export function chooseScheme(scheme: Scheme): void {
  savePreference("theme", scheme);
  show();
}

/**
 * Applies the colour scheme and keeps it up to date. The scheme is set as an attribute of the root element, where both tokens.css
 * and Mantine's components read it.
 */
export function startScheme(): void {
  systemIsDark?.addEventListener("change", show);
  show();
}

function show(): void {
  document.documentElement.dataset["mantineColorScheme"] = schemeNow();
  for (const listener of listeners) listener();
}

/** @returns a function that unsubscribes the listener */
export function whenSchemeChanges(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
