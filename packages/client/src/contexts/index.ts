/** Reads the contexts of `mesolite login`, for the CLI and the SDK. The JVM driver has the same rules in LoginContext.java. */
export * from "./context.ts";
export * from "./read-contexts.ts";
