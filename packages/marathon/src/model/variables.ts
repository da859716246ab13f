/** A variable is stored as the secret `PROJECT/.env/NAME`. No request can give a secret such a name, or pass one to a task. */
import { parentId } from "../runspec/path-id.ts";

const infix = "/.env/";

/** @param owner the ID of a project, or a pattern such as `/shop/pr-*` */
export function storedNameOf(owner: string, variable: string): string {
  return owner.slice(1) + infix + variable;
}

/** Returns undefined for a secret. */
export function variableOf(storedName: string): { readonly owner: string; readonly name: string } | undefined {
  const [path, name] = storedName.split(infix);
  return name === undefined ? undefined : { owner: `/${path}`, name };
}

/** Returns the variables of a project by name. Its own come before those of a pattern, and a longer pattern before a shorter one. */
export function variablesOf<Stored extends { readonly name: string }>(
  records: Iterable<Stored>,
  id: string,
): ReadonlyMap<string, { readonly owner: string; readonly record: Stored }> {
  const rankOf = (owner: string | undefined): number =>
    owner === id
      ? Infinity
      : owner?.endsWith("*") && parentId(owner) === parentId(id) && id.startsWith(owner.slice(0, -1))
        ? owner.length
        : 0;
  const found = new Map<string, { owner: string; record: Stored }>();
  for (const record of records) {
    const variable = variableOf(record.name);
    if (variable && rankOf(variable.owner) > rankOf(found.get(variable.name)?.owner))
      found.set(variable.name, { owner: variable.owner, record });
  }
  return found;
}
