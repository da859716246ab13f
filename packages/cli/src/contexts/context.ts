import { type Context, ContextError, localName, machineName } from "@mesolite/client/contexts";
import { type Login, loginByToken } from "../cluster/credentials.ts";
import { CommandError } from "../report.ts";

export {
  type Context,
  contextProblem,
  localContext,
  localName,
  machineName,
  type StoredContext,
} from "@mesolite/client/contexts";

export function isBuiltIn(name: string): boolean {
  return name === localName || name === machineName;
}

export function loginOfContext({ principal, secret, token }: Context): Login | undefined {
  if (token !== undefined) return loginByToken(token);
  return principal !== undefined && secret !== undefined ? { principal, secret } : undefined;
}

/** Converts the `ContextError` of a function to a `CommandError`. */
export function forCommand<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ContextError ? new CommandError(error.message) : error;
  }
}
