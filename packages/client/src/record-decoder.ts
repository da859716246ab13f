// The client loads this module on demand, so that the CLI starts without the codecs of `wire`.
export { RecordDecoder } from "@mesolite/wire";
