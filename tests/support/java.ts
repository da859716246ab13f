/**
 * Options for the JVMs that tests start. These JVMs run for seconds, which is too short to repay the CPU time of the optimizing
 * compiler or of a parallel garbage collector.
 */
export const shortRunJvmOptions: readonly string[] = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"];
