/** The settings of a route that depend only on the client's address. */
import { AddressRanges, unmapped } from "@mesolite/net/address-ranges";
import type { Rule } from "../routing/balancer.ts";

const compiled = new WeakMap<readonly string[], AddressRanges>();

function isListed(entries: readonly string[], address: string): boolean {
  let ranges = compiled.get(entries);
  if (!ranges) compiled.set(entries, (ranges = new AddressRanges(entries)));
  return ranges.has(unmapped(address));
}

export function allows({ allow }: Rule, address: string): boolean {
  return !allow || isListed(allow, address);
}

export function showsMaintenance({ maintenance = false }: Rule, address: string): boolean {
  return typeof maintenance === "boolean" ? maintenance : !maintenance.except || !isListed(maintenance.except, address);
}
