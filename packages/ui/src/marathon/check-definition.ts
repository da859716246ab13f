import { type Detail, HttpError, sendForRemarks } from "../shared/http.ts";
import type { Change } from "./change.ts";
import { messages } from "./messages.ts";

/** What Marathon would say of a definition. */
export interface Check {
  readonly details: readonly Detail[];
  /** What is wrong with it as a whole. */
  readonly problems: readonly string[];
  /** What it would take, but not as it was meant. */
  readonly remarks: readonly string[];
}

/** Asks Marathon, which changes nothing. @throws HttpError when it does not answer, or fails */
export async function checkDefinition({ method, path, body, isWhole }: Change): Promise<Check> {
  const query = `dryRun=true&force=true${isWhole ? "&partialUpdate=false" : ""}`;
  try {
    const remarks = await sendForRemarks(method === "POST" ? "POST" : "PUT", `../v2/${path}?${query}`, body);
    return { details: [], problems: [], remarks };
  } catch (error) {
    if (!(error instanceof HttpError) || error.status < 400 || error.status >= 500) throw error;
    const details = error.details.map(({ path: at, errors }) => ({
      path: at,
      errors: errors.map((told) => messages.schemaErrors[told] ?? told),
    }));
    return { details, problems: details.length > 0 ? [] : [error.message], remarks: [] };
  }
}
