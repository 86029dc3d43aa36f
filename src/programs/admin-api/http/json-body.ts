/** Reads JSON bodies. One with far more structure than any request has is refused unparsed, as parsing takes seconds. */
import type { FastifyInstance } from "fastify";
import { bodyLimits, tooDeep, tooManyValues } from "./http-errors.ts";

export function readJsonBodies(app: FastifyInstance): void {
  const parse = app.getDefaultJsonParser("error", "error");
  app.addContentTypeParser<string>("application/json", { parseAs: "string" }, (request, text, done) => {
    const code = excessOf(text);
    if (code === null) void parse(request, text, done);
    else done(Object.assign(new Error(code), { code, statusCode: 400 }));
  });
}

/** Counts brackets and commas outside of texts. Whether the body is JSON at all is left to the parser. */
function excessOf(body: string): string | null {
  let depth = 0;
  let values = 0;
  let isInText = false;
  for (let at = 0; at < body.length; at++) {
    const character = body[at];
    if (character === '"') isInText = !isInText;
    else if (isInText) at += character === "\\" ? 1 : 0;
    else if (character === "]" || character === "}") depth--;
    else if (character === "[" || character === "{" || character === ",") {
      if (character !== "," && ++depth > bodyLimits.depth) return tooDeep;
      if (++values > bodyLimits.values) return tooManyValues;
    }
  }
  return null;
}
