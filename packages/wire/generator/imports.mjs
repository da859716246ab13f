// Collects the imports of one generated module. An imported name that collides with a name defined in the module gets an alias.

export class Imports {
  #module;
  #own;
  #wanted = new Map(); // module → Map(name → {local, isType})

  constructor(module, ownNames) {
    this.#module = module;
    this.#own = new Set(ownNames);
  }

  /** Returns the local name for `prefix + target.name`, and imports it if another module defines it. */
  use(target, prefix = "", suffix = "") {
    const name = `${prefix}${target.name}${suffix}`;
    if (target.module === this.#module) return name;
    const local = this.#own.has(target.name) ? `${prefix}${camel(target.module)}_${target.name}${suffix}` : name;
    const names = this.#wanted.get(target.module) ?? new Map();
    this.#wanted.set(target.module, names.set(name, local));
    return local;
  }

  lines() {
    return [...this.#wanted].sort(byKey).map(([module, names]) => {
      const list = [...names].sort(byKey).map(([name, local]) => (name === local ? name : `${name} as ${local}`));
      return `import { ${list.join(", ")} } from "./${module}.ts";`;
    });
  }
}

const byKey = ([a], [b]) => (a < b ? -1 : 1);
const camel = (module) => module.replace(/-(.)/g, (_, letter) => letter.toUpperCase());
