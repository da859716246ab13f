// Three masters that the last release has created are upgraded, operated, destroyed and restored. Every scenario needs "upgrade".
import { describe } from "vitest";
import { release, useMachines } from "./cluster.ts";
import { access } from "./scenarios/access.ts";
import { disasters } from "./scenarios/disasters.ts";
import { network } from "./scenarios/network.ts";
import { operations } from "./scenarios/operations.ts";
import { upgrade } from "./scenarios/upgrade.ts";
import { volumes } from "./scenarios/volumes.ts";

useMachines(["a", "b", "c", "worker", "vault", "replacement", "rescue"], ["dig", "tcpdump", "chromium", "micromamba"], [release]);

describe("upgrade", upgrade);
describe("access", access);
describe("volumes", volumes); // It connects across teams, so it runs before "network" turns isolation on.
describe("network", network);
describe("operations", operations);
describe("disasters", disasters); // It needs "access", "volumes" and "operations", and destroys the masters.
