import { expect, test } from "vitest";
import { maxResponseHeaderBytes, type ResponseHead, ResponseParser } from "./response-parser.ts";

function parse(text: string, chunkBytes = Infinity) {
  const seen = { continues: 0, head: undefined as ResponseHead | undefined, body: "" };
  const parser = new ResponseParser(
    {
      onContinue: () => seen.continues++,
      onResponseHead: (head) => (seen.head = head),
      onResponseBody: (chunk) => (seen.body += String(chunk)),
    },
    false,
  );
  let problem: string | undefined;
  for (let i = 0; i < text.length && problem === undefined; i += chunkBytes)
    problem = parser.push(Buffer.from(text.slice(i, i + chunkBytes), "latin1"));
  return { ...seen, problem, isDone: parser.isDone, isReusable: parser.canReuseConnection };
}

const ok = "HTTP/1.1 200 OK\r\n";
const chunked = `${ok}Transfer-Encoding: Chunked\r\n\r\n`;

test.for([
  [
    `${ok}A:\t b \r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nhi`,
    { head: { headers: ["A", "b"], contentLength: 2 }, body: "hi", isReusable: true },
  ],
  [`${chunked}1;x=y\r\na\r\nA\r\n0123456789\r\n0\r\nT: v\r\n\r\n`, { body: "a0123456789", isReusable: true }],
  [
    "HTTP/1.1 100 Continue\r\nContent-Length: 9\r\n\r\nHTTP/1.1 204\r\n\r\n",
    { continues: 1, head: { status: 204 }, isReusable: true },
  ],
  ["HTTP/1.1 204 No Content\r\nContent-Length: 5\r\n\r\n", { isDone: true, isReusable: false }],
  [`${ok}Connection: x, Close\r\nContent-Length: 0\r\n\r\n`, { isDone: true, isReusable: false }],
  ["HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n", { isDone: true, isReusable: false }],
  ["HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 0\r\n\r\n", { isReusable: true }],
  [`${ok}Content-Length: 1\r\n\r\nab`, { body: "a", isDone: true, isReusable: false }],
  [`${ok}\r\nendless`, { body: "endless", isDone: false }],
  [
    `\r\n${ok}A :\r\n b\r\n\tc\r\nBad Name: x\r\nContent-Length: 1, 1\r\n\r\na`,
    { head: { headers: ["A", "b c"] }, isReusable: true },
  ],
  [`${ok}Content-Length : 1\r\n\r\na`, { isDone: true, isReusable: false }],
  [
    `${ok}Content-Length: 0\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n`,
    { head: { contentLength: undefined }, body: "a", isDone: true, isReusable: false },
  ],
] as const)("parses %j, however it is split", ([text, expected]) => {
  for (let chunkBytes = 1; chunkBytes <= text.length; chunkBytes++)
    expect(parse(text, chunkBytes)).toMatchObject({ ...expected, problem: undefined });
});

test.for([
  "HTTP/2 200\r\n",
  "HTTP/1.1 2000 OK\r\n",
  `${ok} folded\r\n`,
  `${ok}A: b\r\nContent-Length: 1\r\n 0\r\n`,
  `${ok}no colon\r\n`,
  `${ok}A: b\rc\r\n`,
  `${ok}A: \0\r\n`,
  `${ok}Content-Length: 1\r\nContent-Length: 2\r\n`,
  `${ok}Content-Length: -1\r\n`,
  `${ok}Content-Length: 1, 11\r\n`,
  `${ok}Transfer-Encoding: gzip\r\n`,
  `${chunked}0x1\r\n`,
  `${chunked}fffffffffffffffff\r\n`,
  `${chunked}1\r\nab\r\n`,
])("rejects %j", (text) => expect(parse(text).problem).toBeDefined());

test("limits endless headers, interim responses and trailers, but not the number of chunks", () => {
  const many = (text: string) => text.repeat(maxResponseHeaderBytes / text.length + 1);
  for (const text of [
    ok + many("A: b\r\n"),
    many("HTTP/1.1 102 x\r\n\r\n"),
    `${chunked}0\r\n${many("A: b\r\n")}`,
    chunked + many("1"),
  ])
    expect(parse(text, 1_000).problem).toContain("larger than");
  expect(parse(`${chunked}${"1\r\na\r\n".repeat(30_000)}0\r\n\r\n`).isReusable).toBe(true);
});
