import type { Violation } from "@mesolite/api";
import { ClientError } from "@mesolite/client";
import { errorText } from "../shared/http.ts";
import { marathon } from "./client.ts";
import type { Change } from "./change.ts";
import { messages } from "./messages.ts";

/** What Marathon would say of a definition. */
export interface Check {
  readonly details: readonly Violation[];
  /** What is wrong with it as a whole. */
  readonly problems: readonly string[];
  /** What it would take, but not as it was meant. */
  readonly remarks: readonly string[];
}

/** Asks Marathon, which changes nothing. @throws ClientError when it does not answer, or fails */
export async function checkDefinition({ method, path, body, isWhole }: Change): Promise<Check> {
  const query = { dryRun: true, partialUpdate: isWhole ? false : undefined };
  try {
    const { warnings } = await marathon.write(method === "POST" ? "POST" : "PUT", `/v2/${path}`, { force: true, query, body });
    return { details: [], problems: [], remarks: warnings };
  } catch (error) {
    if (!(error instanceof ClientError) || error.status < 400 || error.status >= 500) throw error;
    const details = error.violations.map(({ path: at, errors }) => ({
      path: at,
      errors: errors.map((told) => messages.schemaErrors[told] ?? told),
    }));
    return { details, problems: details.length > 0 ? [] : [errorText(error)], remarks: [] };
  }
}
