// Flags of `mesos-agent` that set one field of `AgentConfig` each. `mesos-agent --help` loads this module, so it must import no other
// code of the core.
import { flag, notNegative } from "@mesolite/base/flags";

export const agentCoreFlags = {
  maxCompletedExecutorsPerFramework: flag(
    "max_completed_executors_per_framework",
    "int",
    "150",
    "Maximum number of completed executors kept per framework for the web UI and the API",
    { meaning: notNegative },
  ),
  revocableCpuLowPriority: flag(
    "revocable_cpu_low_priority",
    "bool",
    "true",
    "Give containers with revocable CPUs about 1% of the usual CPU weight, and limit them to the CPUs that they requested",
  ),
};
