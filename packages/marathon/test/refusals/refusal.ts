/** A test case: its name, the request body, and the path and error message expected in the response. */
export type Refusal = readonly [name: string, json: Readonly<Record<string, unknown>>, path: string, error?: string | RegExp];
