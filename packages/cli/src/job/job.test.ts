import type { ServerResponse } from "node:http";
import { Command } from "commander";
import { expect, onTestFinished, test, vi } from "vitest";
import { serve } from "../../test/serve.ts";
import { addJobCommand } from "./job-command.ts";
import { jobReport, jobTable } from "./job-table.ts";
import type { Job } from "./jobs-api.ts";

const nowMs = Date.parse("2026-05-04T10:00:00Z");

function job(id: string, more: Partial<Job> = {}): Job {
  const history = { successfulFinishedRuns: [], failedFinishedRuns: [] };
  return { id, run: { cmd: "report" }, schedules: [], dependencies: [], activeRuns: [], history, ...more };
}

const nightly = {
  id: "nightly",
  cron: "30 2 * * *",
  timezone: "Europe/Berlin",
  enabled: true,
  nextRunAt: "2026-05-05T00:30:00.000+0000",
};
const failed = {
  id: "r1",
  createdAt: "2026-05-04T09:00:00.000+0000",
  finishedAt: "2026-05-04T09:10:00.000+0000",
  taskCount: 2,
  lastTask: { id: "t", status: "TASK_FAILED", host: "node-a", message: "Command exited\nwith status 3" },
};
const active = {
  id: "r2",
  status: "ACTIVE",
  createdAt: "2026-05-04T09:59:00.000+0000",
  tasks: [{ id: "t", status: "TASK_RUNNING", host: "node-b" }],
};

test("the job table shows the last result, the active runs and the next run", () => {
  const jobs = [
    job("sum", { dependencies: [{ id: "report" }] }),
    job("report", {
      schedules: [nightly],
      activeRuns: [active],
      history: { successfulFinishedRuns: [], failedFinishedRuns: [failed] },
    }),
    job("off", { schedules: [{ ...nightly, enabled: false, nextRunAt: undefined }] }),
  ];
  expect(jobTable(jobs, nowMs)).toBe(
    `JOB     LAST RUN           ACTIVE     NEXT RUN
off     -                  -          never: disabled
report  failed 50 min ago  1 running  in 14 h 30 min
sum     -                  -          after report
`,
  );
});

test("a job is shown with its schedules and runs, the newest first", () => {
  const history = {
    successfulFinishedRuns: [{ ...failed, id: "r0", taskCount: 1, finishedAt: "2026-05-04T09:00:30.000+0000" }],
    failedFinishedRuns: [failed, { ...failed, id: "r3", finishedAt: "2026-05-04T09:20:00.000+0000", reason: "stopped" as const }],
  };
  expect(jobReport(job("report", { description: "sums", schedules: [nightly], activeRuns: [active], history }), nowMs)).toBe(
    `report: sums
  schedule nightly: 30 2 * * * in Europe/Berlin, next run in 14 h 30 min

RUN  STATE      STARTED   DURATION  TASKS  HOST    LAST EXIT
r2   running    60 s ago  -         1      node-b  -
r3   canceled   1 h ago   20 min    2      node-a  stopped on request
r1   failed     1 h ago   10 min    2      node-a  Command exited with status 3
r0   succeeded  1 h ago   30 s      1      node-a  Command exited with status 3
`,
  );
});

test.each([
  [{ ranks: { total: 12, running: 8, succeeded: 1 } }, "8 running, 3 waiting, 1 of 12 done"],
  [{ ranks: { total: 12, running: 8, succeeded: 4 } }, "8 running, 4 of 12 done"],
  [{ ranks: { total: 12, running: 8, succeeded: 1 }, isStopping: true as const }, "8 running, 1 of 12 done"],
])("a parallel run with %j shows %s", (fields, text) => {
  expect(jobReport(job("fill", { activeRuns: [{ ...active, ...fields }] }), nowMs)).toContain(`  ${text}  `);
});

/**
 * Runs a job command against a mock Marathon whose responses are keyed by method and path below /v1/jobs.
 * @returns the requests, the output and the exit status
 */
async function typed(answers: Readonly<Record<string, readonly unknown[]>>, ...args: readonly string[]) {
  const requests: string[] = [];
  const left = new Map(Object.entries(answers).map(([question, all]) => [question, [...all]]));
  const reply = (question: string, sent: string, response: ServerResponse): void => {
    requests.push(sent === "" ? question : `${question} ${sent}`);
    const all = left.get(question);
    const answer = all && all.length > 1 ? all.shift() : all?.[0];
    response.writeHead(answer === undefined ? 404 : 200).end(JSON.stringify(answer ?? { message: "Job 'x' does not exist" }));
  };
  const marathon = await serve((request, response) => {
    let sent = "";
    request.on("data", (chunk: Buffer) => (sent += chunk.toString()));
    request.on("end", () => reply(`${request.method} ${request.url?.replace("/v1/jobs", "")}`, sent, response));
  });
  const printed: string[] = [];
  for (const stream of [process.stdout, process.stderr]) {
    const write = vi.spyOn(stream, "write").mockImplementation((text) => printed.push(String(text)) > 0);
    onTestFinished(() => write.mockRestore());
  }
  const exit = vi.spyOn(process, "exit").mockImplementation((status) => {
    throw new Error(`exit ${status}`);
  });
  onTestFinished(() => exit.mockRestore());
  const program = new Command("mesolite");
  addJobCommand(program);
  const addresses = ["--marathon", marathon, "--master", "http://127.0.0.1:1"];
  const status = await program.parseAsync(["job", ...args, ...addresses], { from: "user" }).then(
    () => 0,
    (error: Error) => error.message,
  );
  return { requests, printed: printed.join(""), status };
}

const whole = "?embed=activeRuns&embed=history";
const run = { id: "r1", status: "STARTING", createdAt: failed.createdAt, tasks: [] };

test("run waits for the run to finish, and the exit status reflects the result", async () => {
  const over = (history: Partial<Job["history"]>) =>
    job("j", { history: { successfulFinishedRuns: [], failedFinishedRuns: [], ...history } });
  const answers = { "POST /j/runs": [run], [`GET /j${whole}`]: [job("j"), over({ successfulFinishedRuns: [failed] })] };
  expect(await typed(answers, "run", "j")).toMatchObject({
    status: 0,
    printed: expect.stringMatching("The run succeeded after 10 min"),
  });
  const explained = { causes: [{ kind: "tasksFail", text: "", taskId: "t", stderr: { lines: ["oh no"] } }] };
  const bad = { ...answers, [`GET /j${whole}`]: [over({ failedFinishedRuns: [failed] })], "GET /j/explain": [explained] };
  expect(await typed(bad, "run", "j")).toMatchObject({
    status: "exit 1",
    printed: expect.stringMatching(/The run failed: Command exited[^]*oh no/),
  });
});

test("stop stops all active runs, or the named one", async () => {
  const answers = {
    "GET /j/runs": [[run, { ...run, id: "r2" }]],
    "POST /j/runs/r1/actions/stop": [run],
    "POST /j/runs/r2/actions/stop": [run],
  };
  expect((await typed(answers, "stop", "j")).requests).toEqual([
    "GET /j/runs",
    "POST /j/runs/r1/actions/stop {}",
    "POST /j/runs/r2/actions/stop {}",
  ]);
  expect((await typed(answers, "stop", "j", "r2")).requests).toEqual(["POST /j/runs/r2/actions/stop {}"]);
});

test("schedule updates the existing schedule, or adds the first one", async () => {
  const first = await typed({ [`GET /j${whole}`]: [job("j")], "POST /j/schedules": [nightly] }, "schedule", "j", "30 2 * * *");
  expect(first.requests[1]).toBe('POST /j/schedules {"id":"default","cron":"30 2 * * *"}');
  const answers = { [`GET /j${whole}`]: [job("j", { schedules: [nightly] })], "PUT /j/schedules/nightly": [nightly] };
  expect((await typed(answers, "schedule", "j", "--off")).requests[1]).toMatch(/^PUT \/j\/schedules\/nightly .*"enabled":false/);
  const two = { [`GET /j${whole}`]: [job("j", { schedules: [nightly, { ...nightly, id: "noon" }] })] };
  expect((await typed(two, "schedule", "j", "--off")).printed).toMatch("--schedule nightly or noon");
});

test("reports a job that does not exist", async () => {
  expect(await typed({}, "x")).toMatchObject({
    status: "exit 1",
    printed: `Job 'x' does not exist. Run "mesolite job" to list jobs\n`,
  });
});
