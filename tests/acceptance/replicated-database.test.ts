// Three masters that run the project from `mesolite example postgres`.
import { describe } from "vitest";
import { step, useMachines } from "./cluster.ts";
import { startEmptyCluster } from "./patroni.ts";
import { databaseFailover } from "./scenarios/database-failover.ts";

useMachines(["a", "b", "c"], ["patroni"]);

describe("setup", () => step("three machines form a cluster", startEmptyCluster));
describe("failover", databaseFailover);
