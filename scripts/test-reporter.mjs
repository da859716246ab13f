// Writes the results for scripts/test.mjs: the number of passed tests, the failures, the tests that passed only on retry, and
// every skipped test with its reason.
import { writeFileSync } from "node:fs";
import { relative } from "node:path";

export default class CountingReporter {
  onTestRunEnd(modules, errors) {
    const counts = { passed: 0, failures: errors.map((error) => failure("outside any test", [error])), skips: [], retried: [] };
    for (const module of modules) {
      const file = relative(process.cwd(), module.moduleId);
      if (module.errors().length > 0) counts.failures.push(failure(file, module.errors()));
      for (const test of module.children.allTests()) count(counts, file, test);
    }
    writeFileSync(process.env.MESOLITE_TEST_RESULTS, JSON.stringify(counts));
  }
}

function count(counts, file, test) {
  if (test.tags.includes("slow") !== (process.env.MESOLITE_TEST_SUITE === "slow")) return; // The other suite runs and counts it.
  const result = test.result();
  const name = `${file} > ${test.fullName}`;
  if (result.state === "passed" && (test.diagnostic()?.retryCount ?? 0) > 0) {
    // Vitest prints no errors of a test that has passed.
    for (const error of result.errors ?? []) console.log(`Failed attempt of ${name}:\n${error.stack ?? error.message}`);
    counts.retried.push(failure(name, result.errors ?? []));
  }
  if (result.state === "passed") counts.passed += 1;
  else if (result.state === "failed") counts.failures.push(failure(name, result.errors));
  else counts.skips.push({ name, reason: result.note ?? "no reason given" });
}

/** The summary shows only the first line of the first error. The rest has already been printed. */
function failure(name, errors) {
  const [firstLine] = String(errors[0]?.message ?? errors[0] ?? "no error was given").split("\n");
  return { name, reason: firstLine.slice(0, 300) };
}
