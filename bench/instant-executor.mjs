// An executor that reports each task as finished immediately after its launch.
import { runExecutor } from "../packages/sdk/dist/index.js";

runExecutor({ launch: (task) => task.finished() });
