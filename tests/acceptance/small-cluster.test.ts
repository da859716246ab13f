// One master with 1 GB of memory and one agent, from `init` to `leave`.
import { describe } from "vitest";
import { useMachines } from "./cluster.ts";
import { newCluster } from "./scenarios/new-cluster.ts";

useMachines(["solo", "partner"], ["dig", "busybox"]);

describe("a new cluster", newCluster);
