import { expect, test } from "vitest";
import { type DiskSample, findFillers } from "./find-fillers.ts";

type Sizes = Readonly<Record<string, number | undefined>> & { readonly free: number };

function sample({ free, ...sizes }: Sizes): DiskSample {
  return {
    free,
    atMs: 0,
    stores: new Map(Object.entries(sizes).map(([id, used]) => [id, { containerId: id, used, mayBeOld: id === "db" }])),
  };
}

test.each<[string, Sizes, Sizes[], string[]]>([
  ["the growing task, not the largest", { free: 900, db: 5000 }, [{ free: 50, db: 5050, hog: 800 }], ["hog"]],
  ["two similar writers together", { free: 900 }, [{ free: 0, a: 500, b: 400 }], ["a,b"]],
  [
    "no task for a file outside the tasks",
    { free: 900, db: 10 },
    [
      { free: 20, db: 60 },
      { free: 18, db: 62 },
    ],
    ["", ""],
  ],
  ["no task for the earlier content of its volume", { free: 900 }, [{ free: 0, db: 5000 }], [""]],
  ["no task for a failed measurement", { free: 900, a: undefined }, [{ free: 0, a: 5000 }], [""]],
  [
    "no second task after the first",
    { free: 900, db: 0 },
    [
      { free: 5, db: 95, hog: 800 },
      { free: 5, db: 95 },
    ],
    ["hog", ""],
  ],
  [
    "a slow writer when it has used half of the rest",
    { free: 100, db: 0 },
    [
      { free: 70, db: 30 },
      { free: 45, db: 55 },
    ],
    ["", "db"],
  ],
  [
    "a writer that takes freed space, but no quiet task",
    { free: 0, a: 9, db: 0 },
    [
      { free: 0, a: 9, db: 1 },
      { free: 0, a: 40, db: 1 },
    ],
    ["", "a"],
  ],
])("stops %s", (_name, first, later, expected) => {
  let baseline = sample(first);
  const stopped = later.map((sizes) => {
    const verdict = findFillers(baseline, sample(sizes), 2);
    baseline = verdict.baseline;
    return [...verdict.fillers.keys()].join();
  });
  expect(stopped).toEqual(expected);
});
