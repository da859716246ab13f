// The life of one cluster from `mesolite init`, with the commands of the manual. The scenarios run in this order, and each
// continues where the previous one stopped. They print times instead of asserting targets, which a busy machine would miss.
import { describe } from "vitest";
import { useMachines } from "./cluster.ts";
import { access } from "./scenarios/access.ts";
import { disasters } from "./scenarios/disasters.ts";
import { mistakes } from "./scenarios/mistakes.ts";
import { network } from "./scenarios/network.ts";
import { newCluster } from "./scenarios/new-cluster.ts";
import { operations } from "./scenarios/operations.ts";
import { releases } from "./scenarios/releases.ts";
import { repairs } from "./scenarios/repairs.ts";
import { teams } from "./scenarios/teams.ts";
import { upgrade } from "./scenarios/upgrade.ts";
import { volumes } from "./scenarios/volumes.ts";

useMachines();

describe("upgrade", upgrade);
describe("access", access);
describe("repairs", repairs);
describe("mistakes", mistakes);
describe("teams", teams);
describe("volumes", volumes);
describe("network", network);
describe("releases", releases);
describe("operations", operations);
// Add scenarios above this line. The following ones destroy machines.
describe("disasters", disasters);
describe("a new cluster", newCluster);
