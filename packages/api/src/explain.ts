/** The response of `GET …/explain` for apps and jobs. */
import { record, unknown } from "./schema.ts";

export const appExplanationSchema = record(unknown(), "Why an app or job is not running as requested.").named("Explanation");
