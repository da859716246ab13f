// One master and one agent, on which ordinary events and changes must not lose or hide a project's data.
import { describe } from "vitest";
import { useMachines } from "./cluster.ts";
import { changes } from "./scenarios/changes.ts";
import { recovery } from "./scenarios/recovery.ts";

useMachines(["a", "b", "rescue"], ["busybox", "rabbitmq", "micromamba", "restic"]);

describe("changes", changes);
describe("recovery", recovery); // It needs the cluster of "changes", and destroys it.
