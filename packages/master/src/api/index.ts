export { handleRoute } from "@mesolite/http-api";
export type * from "../views/api-result.ts";
export type * from "../views/context.ts";
export { findRoute, routes } from "./routes.ts";
