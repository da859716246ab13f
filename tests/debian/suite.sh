#!/bin/sh
# Runs inside the VM: the system tests of the checkout whose paths match /mnt/filters.
mkdir /var/tmp/upper /var/tmp/work
mount -t overlay checkout -o lowerdir=/mnt/checkout,upperdir=/var/tmp/upper,workdir=/var/tmp/work /srv
cd /srv || exit
{
  xargs -a /mnt/filters node node_modules/vitest/vitest.mjs run --project 'system*' --no-file-parallelism --retry 0 \
    --reporter verbose --reporter json --outputFile /run/results.json 2>&1 || touch /run/failed
} | cat
# A skipped test counts as a failure, and so does an error outside the tests.
node -p 'const { numPassedTests: passed, numTotalTests: all } = require("/run/results.json");
  `# pass ${passed}\n# fail ${all - passed || Number(fs.existsSync("/run/failed"))}`'
