// Runs the commands of a sequence of steps on the laptop, and records them for the report of a finding.
import { type Cluster, waitMs } from "./cluster.ts";
import { type Outcome, outcomeOf, type Problem } from "./model.ts";

export class Finding extends Error {
  readonly rule: Problem["rule"] | undefined;

  constructor(problems: readonly Problem[]) {
    super(problems.map(({ rule, text }) => `${rule}: ${text}`).join("\n"));
    this.rule = problems[0]?.rule;
  }
}

export function expectNone(problems: readonly Problem[]): void {
  if (problems.length > 0) throw new Finding(problems);
}

export interface Result {
  readonly outcome: Outcome;
  readonly output: string;
  readonly durationMs: number;
}

export abstract class Transcript {
  readonly cluster: Cluster;
  /** The name of the directory of every checkout. */
  readonly directory: string;
  readonly commands: string[] = [];
  readonly results: Result[] = [];
  readonly #log: (text: string) => void;
  #lastEntered = "";

  constructor(cluster: Cluster, directory: string, log: (text: string) => void) {
    this.cluster = cluster;
    this.directory = directory;
    this.#log = log;
  }

  /** The group that `explain` describes after a finding. */
  abstract get group(): string;

  /** The user or token that runs the commands. It has a checkout and a context of this name. */
  abstract get user(): string;

  /** Has the containers of the last check write to their mounts. */
  abstract write(): Promise<void>;

  /** Removes everything that was deployed, in whatever state it is. */
  abstract discard(): Promise<void>;

  record(line: string): void {
    this.commands.push(line);
    this.#log(`$ ${line}`);
  }

  /** Runs a command in the current user's checkout. Any outcome that is not allowed is a finding. */
  async run(command: string, allowed: readonly Outcome[] = ["succeeded"]): Promise<Result> {
    const startedMs = performance.now();
    const { status, output } = await this.cluster.laptop.attempt(this.#inCheckout(command), 2 * waitMs);
    const result = { outcome: outcomeOf(status, output), output, durationMs: performance.now() - startedMs };
    this.results.push(result);
    this.#log(output.trimEnd());
    if (allowed.includes(result.outcome)) return result;
    throw new Finding([{ rule: "outcome", text: `"${command}": ${result.outcome}, expected: ${allowed.join(" or ")}` }]);
  }

  /** Like `run`, for commands that only prepare an action, and whose failure is no finding. */
  prepare(command: string): Promise<string> {
    return this.cluster.laptop.run(this.#inCheckout(command));
  }

  #inCheckout(command: string): string {
    const path = `~/${this.user}/${this.directory}`;
    const enter = `mkdir -p ${path}; cd ${path}; export MESOLITE_CONTEXT=${this.user}`;
    if (enter !== this.#lastEntered) this.record(enter);
    this.#lastEntered = enter;
    this.record(command);
    return `${enter}\n${command}`;
  }
}
