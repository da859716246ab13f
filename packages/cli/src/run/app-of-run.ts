import { posix } from "node:path";
import { marathonAt, required } from "../cluster/request.ts";
import { problemText } from "../cluster/error-text.ts";
import { note } from "../logs/note.ts";
import { serviceId } from "../service-id.ts";
import { cleanText } from "../terminal/print.ts";

/** Looks up the app of `--app`, and reports what a run does not get from it. @returns its ID @throws CommandError */
export async function appOfRun(name: string, marathon: string): Promise<string> {
  const id = posix.resolve("/", await serviceId(name, marathon));
  const app = await required(marathonAt(marathon).apps.get(id), ({ status, body }) =>
    status === 404 ? `The app ${id} does not exist. Run "mesolite apps" to list the apps` : problemText(body),
  );
  const volumes = app?.container?.volumes ?? [];
  const paths = volumes.flatMap(({ persistent, containerPath }) =>
    persistent ? (volumes.find(({ hostPath }) => hostPath === containerPath)?.containerPath ?? containerPath) : [],
  );
  if (paths.length > 0)
    note(
      `each instance of ${id} has its own data in ${cleanText(paths.join(", "))}, which this run does not see. To work on that data, use "mesolite exec"`,
    );
  return id;
}
