import { existsSync } from "node:fs";
import { releasedFile } from "@mesolite/service";
import type { Command } from "commander";
import { CommandError, report } from "../report.ts";
import { writeErr, writeOut } from "../terminal/print.ts";

const more = `
Only the path goes to standard output, so that a command line can ask for it:

  spark-submit --master mesos://127.0.0.1:5050 --driver-class-path "$(mesolite spark-driver)" app.py

Any other framework in Java or Scala has the jar before its own Mesos jar on its class path.
`;

/** Adds `spark-driver`. */
export function addSparkDriverCommand(program: Command): void {
  program
    .command("spark-driver")
    .description("Say where the driver is that Spark, or another framework on the JVM, uses in place of libmesos")
    .addHelpText("after", more)
    .action(() => report(async () => sayWhereDriverIs(releasedFile("mesolite-driver.jar"))));
}

export function sayWhereDriverIs(jar: string): void {
  if (!existsSync(jar)) throw new CommandError(missing(jar));
  writeOut(`${jar}\n`);
  // In `$(mesolite spark-driver)`, typed at a terminal, the rest would be in the way.
  if (process.stderr.isTTY && !process.stdout.isTTY) return;
  writeErr(`spark-submit --master mesos://127.0.0.1:5050 --driver-class-path ${jar} app.py\n`);
}

function missing(jar: string): string {
  return `${jar} is missing: there was no JDK where this Mesolite was built. Install one (on Debian: apt-get install default-jdk-headless)
and build again: npm run build in a checkout; where the package came from a git URL, npm install it once more.`;
}
