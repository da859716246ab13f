/** Finds the values of a project that come from its checkout, so that Marathon can tell them from those of another one. */
import { hash } from "node:crypto";
import type { LocalValue, ProjectOrigin } from "@mesolite/api";
import type { EnvLine } from "./interpolate.ts";
import type { ComposeInput, Project } from "./load-project.ts";
import { entriesOf, field, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { pathOf } from "./read-file.ts";
import type { ProjectSecret } from "./service-mounts.ts";

type Values = Pick<
  ProjectOrigin,
  "localValues" | "differingVariables" | "overriddenVariables" | "committedSecrets" | "secretsFromVariables"
>;

export class LocalValues {
  readonly #project: Project;
  readonly #isCommitted: (file: string) => boolean;
  readonly #values = new Map<string, LocalValue>();
  readonly #differing = new Set<string>();
  readonly #overridden = new Set<string>();

  constructor(project: Project, input: ComposeInput) {
    this.#project = project;
    this.#isCommitted = input.isCommitted ?? (() => false);
  }

  /** Returns the value of a variable at a node, and the line of an env file that sets it. */
  lookUp(name: string, node?: Node): { readonly value: string | undefined; readonly line: EnvLine | undefined } {
    let line: EnvLine | undefined;
    const value = (node?.scope?.variables ?? this.#project.variables)(name, (found) => (line = found));
    if (line?.isOverridden && !this.#isCommitted(line.file)) this.#overridden.add(name);
    return { value, line };
  }

  /**
   * Notes a value that reaches a service.
   * @param file the env file that has it, if any
   * @param envFile the name of that file in the project, if `env_file` passes the value on
   */
  add(name: string, value: string, file: string | undefined, envFile?: string): void {
    const { id, stored } = this.#project;
    // The stored variables belong to `.env`. Another file of `env_file` may give a name its own value.
    const other = envFile === undefined || envFile === ".env" ? stored?.get(name) : undefined;
    if (other !== undefined && other !== value && !(file !== undefined && this.#isCommitted(file)))
      (envFile === undefined ? this.#differing : this.#overridden).add(name);
    if (other !== undefined || file === undefined || name.startsWith("COMPOSE_")) return;
    const digest = hash("sha256", JSON.stringify([id, name, value])).slice(0, 16);
    const isCommitted = this.#isCommitted(file) || undefined;
    this.#values.set(JSON.stringify([digest, envFile]), { name, digest, envFile, isCommitted });
  }

  /** Call this after all values were added. */
  toOrigin(secrets: readonly ProjectSecret[]): Values {
    const { id, root, stored } = this.#project;
    const used = new Set(secrets.map(({ name }) => name));
    const [committedSecrets, secretsFromVariables]: [string[], string[]] = [[], []];
    this.#compare("COMPOSE_PROFILES");
    for (const [key, declaration] of entriesOf(field(root, "secrets"))) {
      const name = `${id.slice(1)}/${key}`;
      if (!used.has(name)) continue;
      const [file, variable, content] = ["file", "environment", "content"].map((source) => field(declaration, source));
      const source = file ? pathOf(file) : variable && this.#compare(textOf(variable), variable);
      // The variables in `content` are compared like all others.
      if (content || (variable && stored?.has(textOf(variable)))) secretsFromVariables.push(name);
      else if (source !== undefined && this.#isCommitted(source)) committedSecrets.push(name);
    }
    return {
      localValues: [...this.#values.values()],
      differingVariables: [...this.#differing],
      overriddenVariables: [...this.#overridden],
      committedSecrets,
      secretsFromVariables,
    };
  }

  /** Compares a variable with the stored one. @returns the env file that has it */
  #compare(name: string, node?: Node): string | undefined {
    const { value, line } = this.lookUp(name, node);
    if (value !== undefined) this.add(name, value, undefined);
    return line?.file;
  }
}
