import { MasterClient } from "@mesolite/client";
import { clientOptions } from "../shared/http.ts";

export const master = new MasterClient(clientOptions("."));
