import { expect, test } from "vitest";
import { AnnouncedDeployments, type DeploymentsView } from "./announced-deployments.ts";

const holding = (...ids: readonly string[]): DeploymentsView => ({ deployments: new Map(ids.map((id) => [id, {}])) });
const stored = (...ids: readonly string[]): ReadonlyMap<string, unknown> => new Map(ids.map((id) => [`deployments/${id}`, {}]));

test("detects a deployment in progress that is lost in a crash", () => {
  const deployments = new AnnouncedDeployments();
  deployments.announced("d", holding("d"));
  deployments.stepped(holding("d"));
  expect(() => deployments.checkRecovered(stored("e"))).toThrow(/deployment d was in progress, but was lost/);
});

test("a finished deployment may or may not be in the store", () => {
  for (const recovered of [stored(), stored("d")]) {
    const deployments = new AnnouncedDeployments();
    deployments.announced("d", holding("d"));
    deployments.stepped(holding());
    deployments.checkRecovered(recovered);
  }
});

test("ignores a deployment that had already finished when it was announced", () => {
  const deployments = new AnnouncedDeployments();
  deployments.announced("d", holding());
  deployments.checkRecovered(stored());
});
