/** The response of a change with `?dryRun=true`. */
import { record, unknown } from "./schema.ts";

export const planSchema = record(unknown(), "What a change would do.").named("Plan");
