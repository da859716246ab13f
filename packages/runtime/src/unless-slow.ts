import { createContext, Script } from "node:vm";

let runner: { readonly script: Script; readonly context: Record<string, unknown> } | undefined;

/**
 * Returns undefined if `work` throws or exceeds the time limit. The timeout of a script is the only way to interrupt a regular
 * expression. RE2JS needs none, but is a hundred times slower.
 */
export function unlessSlow<T>(timeoutMs: number, work: () => T): T | undefined {
  runner ??= { script: new Script("work()"), context: createContext() };
  runner.context["work"] = work;
  try {
    return runner.script.runInContext(runner.context, { timeout: timeoutMs }) as T;
  } catch {
    return undefined;
  } finally {
    runner.context["work"] = undefined;
  }
}
