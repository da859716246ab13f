import { expect, test } from "vitest";
import { FailedRequests } from "./failed-requests.ts";

test("keeps a limited number of recent failures", () => {
  const failures = new FailedRequests();
  const add = (id, reason, nowMs) => failures.add({ reason, claim: { service: { id } } }, nowMs);
  for (let i = 0; i < 1_000; i++) add(`/${i}`, "connect_failed", 0);
  for (const reason of ["rate_limited", "client_closed", "rate_limited"]) add("/a", reason, 100_000);
  expect(failures.recent(100_000)).toHaveLength(200);
  expect(failures.recent(350_000)).toEqual([{ service: "/a", reason: "rate_limited", count: 2 }]);
  failures.forget("/a");
  expect(failures.recent(350_000)).toEqual([]);
});
