import { MarathonClient } from "@mesolite/client";
import { clientOptions } from "../shared/http.ts";

/** Marathon serves the web UI at `/ui/`. */
export const marathon = new MarathonClient(clientOptions(".."));
