import type { Violation } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import { errorText } from "../shared/http.ts";
import { marathon } from "./client.ts";
import { absolutePath, type Change } from "./change.ts";
import { messages } from "./messages.ts";

/** The result of validating a definition with Marathon. */
export interface Check {
  readonly details: readonly Violation[];
  /** Errors that are not tied to a field. */
  readonly problems: readonly string[];
  /** Warnings about input that Marathon accepts but that may not work as intended. */
  readonly warnings: readonly string[];
}

/**
 * Validates a definition with a dry run.
 * @throws ClientError if Marathon does not respond or returns a server error
 */
export async function checkDefinition({ method, path, body, isWhole }: Change): Promise<Check> {
  const query = { dryRun: true, partialUpdate: isWhole ? false : undefined };
  try {
    const { warnings } = await marathon.write(method === "POST" ? "POST" : "PUT", absolutePath(path), {
      force: true,
      query,
      body,
    });
    return { details: [], problems: [], warnings };
  } catch (error) {
    if (
      !(error instanceof ClientError) ||
      error.status < 400 ||
      error.status >= 500 ||
      error.isTransient ||
      error.code === "invalidResponse"
    )
      throw error;
    const details = error.violations.map(({ path: at, errors }) => ({
      path: at,
      errors: errors.map((reason) => messages.schemaErrors[reason] ?? reason),
    }));
    return { details, problems: details.length > 0 ? [] : [errorText(error)], warnings: [] };
  }
}
