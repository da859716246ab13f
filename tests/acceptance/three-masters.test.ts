// Three masters from the current `init`, which several teams share. Every scenario needs only "setup".
import { describe } from "vitest";
import { useMachines } from "./cluster.ts";
import { databaseFailover } from "./scenarios/database-failover.ts";
import { distantLaptop } from "./scenarios/distant-laptop.ts";
import { mistakes } from "./scenarios/mistakes.ts";
import { projects } from "./scenarios/projects.ts";
import { releases } from "./scenarios/releases.ts";
import { repairs } from "./scenarios/repairs.ts";
import { setup } from "./scenarios/setup.ts";
import { teams } from "./scenarios/teams.ts";
import { webUi } from "./scenarios/web-ui.ts";

useMachines(["a", "b", "c"], ["busybox", "chromium", "micromamba", "mpi", "patroni", "pip", "restic"]);

describe("setup", setup);
describe("repairs", repairs);
describe("mistakes", mistakes);
describe("teams", teams);
describe("releases", releases);
describe("projects", projects);
describe("database failover", databaseFailover);
describe("web UI", webUi);
describe("distant laptop", distantLaptop);
