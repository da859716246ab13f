import { deserialize, serialize } from "node:v8";
import { InvariantError, type StateClass } from "@mesolite/base";

interface Image {
  readonly root: object;
  /** The class instances, grouped by class name. Serialization preserves identity, so these are the same objects as in `root`. */
  readonly instances: ReadonlyMap<string, readonly object[]>;
}

/**
 * Serializes a state and everything it references: plain data, Maps, Sets, typed arrays and instances of `classes`. Shared
 * objects stay shared after unpacking. The format is V8's, which later versions of Node can read too.
 * @throws InvariantError if the state contains anything else
 */
export function packState(root: object, classes: readonly StateClass[]): Buffer {
  return serialize({ root, instances: instancesIn(root, classes) } satisfies Image);
}

/** @throws InvariantError if the bytes contain instances of unknown classes, or Error if they are corrupt */
export function unpackState(bytes: Uint8Array, classes: readonly StateClass[]): object {
  const { root, instances } = deserialize(bytes) as Image;
  const byName = new Map(classes.map((one) => [one.name, one]));
  for (const [name, list] of instances) {
    const known = byName.get(name);
    if (!known) throw new InvariantError(`the state contains instances of ${name}, a class that this version does not support`);
    for (const instance of list) Object.setPrototypeOf(instance, known.prototype as object);
  }
  return root;
}

function instancesIn(root: object, classes: readonly StateClass[]): Map<string, object[]> {
  const byPrototype = new Map<object, object[]>(classes.map(({ prototype }) => [prototype as object, []]));
  const seen = new Set<object>([root]);
  const open: object[] = [root];
  const visit = (value: unknown, within: object): void => {
    if (typeof value === "function" || typeof value === "symbol")
      throw new InvariantError(
        `cannot serialize a ${typeof value} in a ${within.constructor.name}: ${String(value).slice(0, 80)}`,
      );
    if (typeof value !== "object" || value === null || seen.has(value)) return;
    seen.add(value);
    open.push(value);
  };
  for (let object = open.pop(); object !== undefined; object = open.pop()) {
    const within = object;
    if (ArrayBuffer.isView(object)) continue;
    if (object instanceof Map) {
      for (const [key, item] of object) {
        visit(key, within);
        visit(item, within);
      }
    } else if (object instanceof Set) for (const item of object) visit(item, within);
    else if (Array.isArray(object)) for (const item of object) visit(item, within);
    else {
      const prototype = Object.getPrototypeOf(object) as object | null;
      const list = prototype === null || prototype === Object.prototype ? undefined : byPrototype.get(prototype);
      if (!list && prototype !== null && prototype !== Object.prototype)
        throw new InvariantError(`cannot serialize a ${within.constructor.name}: it is not a registered state class`);
      list?.push(object);
      for (const key in object) visit((object as Record<string, unknown>)[key], within);
    }
  }
  return new Map(classes.map((one) => [one.name, byPrototype.get(one.prototype as object) as object[]]));
}
