import { expect, test } from "vitest";
import { prometheusText } from "./prometheus.ts";

test("a metric has a Prometheus name and no labels", () => {
  expect(prometheusText([["roles/a-b/cpus", 1.5]], "gauge")).toBe("# TYPE roles_a_b_cpus gauge\nroles_a_b_cpus 1.5\n");
});

test("metrics with the same Prometheus name are adjacent series of one family", () => {
  const names = ["roles/a-b", "other", "roles/a_b", "roles/a/b", 'roles/a"b', "roles/a\\b", "roles/a\nb"];
  const text = prometheusText(
    names.map((name, i) => [name, i]),
    "gauge",
  );
  expect(text.trimEnd().split("\n")).toEqual([
    "# TYPE roles_a_b gauge",
    'roles_a_b{metric="roles/a-b"} 0',
    'roles_a_b{metric="roles/a_b"} 2',
    'roles_a_b{metric="roles/a/b"} 3',
    'roles_a_b{metric="roles/a\\"b"} 4',
    'roles_a_b{metric="roles/a\\\\b"} 5',
    'roles_a_b{metric="roles/a\\nb"} 6',
    "# TYPE other gauge",
    "other 1",
  ]);
});
