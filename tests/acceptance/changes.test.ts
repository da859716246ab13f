// One master and one agent, on which ordinary events and changes must not lose or hide a project's data.
import { describe } from "vitest";
import { useMachines } from "./cluster.ts";
import { changes } from "./scenarios/changes.ts";

useMachines(["a", "b"], ["busybox", "rabbitmq"]);

describe("changes", changes);
