import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import packet from "dns-packet";
import { frame, FrameReader } from "../src/transport/tcp-frames.ts";

export function queryOf(name, type = "A", { id = 7, edns, ...fields } = {}) {
  const additionals = edns === undefined ? [] : [{ type: "OPT", name: ".", udpPayloadSize: edns, ...fields.opt }];
  return packet.encode({
    type: "query",
    id,
    flags: packet.RECURSION_DESIRED,
    questions: [{ name, type, class: fields.class }],
    additionals,
  });
}

/** Sends the messages from one socket, and returns the first response. */
export async function sendUdp(port, ...messages) {
  const socket = createSocket("udp4");
  try {
    for (const message of messages) socket.send(message, port, "127.0.0.1");
    return (await once(socket, "message", { signal: AbortSignal.timeout(10_000) }))[0];
  } finally {
    socket.close();
  }
}

/** Sends all messages in one write, closes the sending side, and returns the responses. */
export async function sendTcp(port, ...messages) {
  const [frames, responses] = [new FrameReader(), []];
  for await (const chunk of connect(port, "127.0.0.1").end(Buffer.concat(messages.map(frame)))) frames.push(chunk);
  for (let response = frames.next(); response; response = frames.next()) responses.push(response);
  return responses;
}

/** Returns the sorted data of the answers, or the response code if it is an error. */
export function summaryOf(response) {
  const { rcode, answers } = packet.decode(response);
  if (rcode !== "NOERROR") return rcode;
  return answers.map(({ type, data }) => (type === "SRV" ? `${data.target}:${data.port}` : data)).sort();
}
