import { MarathonClient } from "@mesolite/client";
import { clientOptions } from "../shared/http.ts";

/** Marathon serves these pages at `/ui/`. */
export const marathon = new MarathonClient(clientOptions(".."));
