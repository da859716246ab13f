import { connect } from "node:net";
import { listenHttp } from "@mesolite/net";
import { expect, onTestFinished, test } from "vitest";
import { sendOutput } from "./container-streams.ts";

/** Returns the HTTP chunks in which a container's output arrives. */
async function chunksOf(...pieces: readonly string[]): Promise<readonly string[]> {
  async function* output() {
    for (const piece of pieces) yield { stream: "stdout", bytes: Buffer.from(piece) } as const;
  }
  const { port, close } = await listenHttp({
    host: "127.0.0.1",
    port: 0,
    listener: (_request, response) => void sendOutput(response, { headers: {}, messages: "json" }, output(), 60_000, () => {}),
  });
  onTestFinished(() => close(0));
  const answer = await new Promise<string>((resolve, reject) => {
    let text = "";
    const socket = connect(port, "127.0.0.1", () => socket.write("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"));
    socket.on("data", (chunk) => (text += chunk.toString()));
    socket.on("close", () => resolve(text)).on("error", reject);
  });
  const body = answer.slice(answer.indexOf("\r\n\r\n") + 4);
  return [...body.matchAll(/[\da-f]+\r\n([^\r]*)\r\n/g)].map(([, chunk = ""]) => chunk).filter((chunk) => chunk !== "");
}

test("sends each record as a separate HTTP chunk, like every RecordIO stream", async () => {
  const chunks = await chunksOf("a", "b", "c");
  expect(chunks.map((chunk) => chunk.match(/"DATA"/g)?.length)).toEqual([1, 1, 1]);
});
