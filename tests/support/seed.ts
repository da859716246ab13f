// Fixes the seed so that random tests are reproducible and a failure points to a code change. Set MESOLITE_SEED to use another
// seed.
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env["MESOLITE_SEED"] ?? 1) });
