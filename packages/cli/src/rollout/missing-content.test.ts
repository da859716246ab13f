import type { AppPlan } from "@mesolite/api";
import { expect, test } from "vitest";
import { serve } from "../../test/serve.ts";
import { missingContent } from "./missing-content.ts";

const [kept, gone] = ["a".repeat(64), "b".repeat(64)];

test.each<[string, (hash: string) => unknown]>([
  ["/container/docker/image", (hash) => `mesolite.internal/shop/web:1@sha256:${hash}`],
  ["/container/volumes(0)/files/sha256", (hash) => hash],
  ["/container/volumes", (sha256) => [{ files: { sha256 } }]],
])("reports a rollback of %s to removed content", async (path, valueOf) => {
  const body = JSON.stringify({ images: [{ name: "shop/web", id: kept }], paths: [`/shop/_blobs/${gone}`] });
  const marathon = await serve((_request, response) => void response.end(body));
  const errorsOf = (hash: string) => {
    const app: Partial<AppPlan> = { id: "/shop/web", differences: [{ path, after: valueOf(hash) }] };
    return missingContent({ apps: [app as AppPlan] }, marathon);
  };
  expect([await errorsOf(kept), await errorsOf(gone)]).toEqual([[], [expect.stringContaining("no longer has")]]);
});
