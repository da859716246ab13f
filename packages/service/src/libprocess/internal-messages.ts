import { libprocessMessages, type MessageCodec, WireError } from "@mesolite/wire";

/** A libprocess message with its name on the wire. */
export interface NamedMessage {
  readonly name: string;
  readonly body: unknown;
}

const codecs: ReadonlyMap<string, MessageCodec<unknown>> = new Map(
  Object.entries(libprocessMessages as unknown as Readonly<Record<string, MessageCodec<unknown>>>),
);

export function encodeInternal(message: NamedMessage): Uint8Array {
  const codec = codecs.get(message.name);
  if (!codec) throw new Error(`${message.name} is not a message of the internal protocol`);
  return codec.encode(message.body);
}

/**
 * Decodes one of the messages that a core handles.
 * @returns the message, or the reason for dropping it: an unknown name or malformed bytes
 */
export function decodeInternal<M extends NamedMessage>(
  names: ReadonlySet<string>,
  name: string,
  bytes: Uint8Array,
): { readonly message: M } | { readonly dropped: string } {
  const codec = names.has(name) ? codecs.get(name) : undefined;
  if (!codec) return { dropped: `${name} is not supported` };
  try {
    return { message: { name, body: codec.decode(bytes) } as M };
  } catch (error) {
    if (error instanceof WireError) return { dropped: `${name} is malformed: ${error.message}` };
    throw error;
  }
}
