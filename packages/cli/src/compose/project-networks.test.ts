import { expect, onTestFinished, test, vi } from "vitest";
import { converted } from "../../../compose/test/compose.ts";
import { serve } from "../../test/serve.ts";
import { fitToCluster } from "./fit-to-cluster.ts";

const text = `x-mesolite: { id: /data/reports }
services: { web: { image: app, networks: [cache] } }
networks: { cache: { external: true } }`;

test.each([
  ["/shop/cache", 'set "name: /shop/cache"'],
  ["/shop/%", "your team may also join /shop/%:"],
])("the warning for an unused external network mentions the granted %s", async (id, advice) => {
  const responses: Record<string, object> = {
    "/v2/info": { hasObjections: true, network: { isReady: true, isolation: true }, marathon_config: {} },
    "/v2/services": { services: [] },
    "/v2/images::inspect": { state: "found", image: { volumes: [] } },
    "/v2/cluster/teams": { teams: [{ name: "data", policy: { networks: ["host", id] } }] },
  };
  const marathon = await serve(({ url = "" }, response) => response.end(JSON.stringify(responses[url.split("?")[0]!] ?? [])));
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  await fitToCluster("compose.yaml", converted(text, { network: {} }).project!, marathon);
  expect(stderr.mock.calls.join()).toContain(advice);
});
