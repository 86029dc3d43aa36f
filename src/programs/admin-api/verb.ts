/**
 * How a verb of the REST API is declared. A file in verbs/ declares the verbs of one feature, and verbs.ts joins them.
 * Routes, the checks of input and role, the OpenAPI document and the types of all clients follow from the declaration.
 * After adding a verb, run `npm run generate`, which writes its route into gen/routes.ts.
 */
import { z } from "zod";
import type { Json } from "../../adapters/status/json.ts";
import type { Role } from "../../core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import type { Caller } from "./access/caller.ts";
import type { RequestTools, ServerParts, Warned } from "./server-parts.ts";
import type { RefusedJson } from "./verbs/refusal.ts";

/** The schema of an answer. Its field `answer` names its kind. */
export function answer<Kind extends string, Fields extends z.ZodRawShape>(
  kind: Kind,
  fields: Fields,
): z.ZodObject<{ answer: z.ZodLiteral<Kind> } & Fields> {
  return z.object({ answer: z.literal(kind), ...fields });
}

export type AnswerSchema = z.ZodObject<{ answer: z.ZodLiteral<string> }>;
type OutputSchema = AnswerSchema | z.ZodUnion<readonly AnswerSchema[]>;

type FieldOf<Input extends z.ZodObject> = NoInfer<Extract<keyof Input["shape"], string>>;

interface Declaration<Input, Output, Field = string> {
  /** A GET only reads, and a POST is an order. The path is below /api/v1; parts in braces are fields of the input. */
  readonly route: `${Method} /${string}`;
  /** The role that a caller needs, for a dry run too (AC-1). */
  readonly role: Role;
  /** It gives access that would outlast a sign-in through a provider, so such callers are refused (AC-24). */
  readonly givesLastingAccess?: true;
  readonly about: string;
  /** The parameters of the path together with the query or the body. */
  readonly input: Input;
  /** A field that this schema does not name never leaves the server. */
  readonly output: Output;
  /** Fields of the input whose values stay out of the journal (JO-2). */
  readonly secretInputs?: readonly Field[];
  /**
   * By default an order gets a journal entry, and a GET does not. `always`: a GET gets one too. `first`: the effect
   * is outside the database and cannot share a commit with its entry, so it waits for the entry of its dry run (JO-12).
   * `each`: it only gives other orders, which have their own entries, and gets one only if it is refused as a whole.
   */
  readonly journal?: "always" | "first" | "each";
  /** The largest body, where that is more than usual. */
  readonly bodyBytes?: number;
}

type Method = "GET" | "POST";

interface Route {
  readonly method: Method;
  readonly path: string;
}

/** The answer of the core that has this type. */
export type CoreAnswer<Type> = Extract<AdminAnswer, { readonly type: Type }>;

type Awaitable<T> = T | Promise<T>;

interface AsksBolt<Input, From, Fields> {
  /** Turns the checked input into the request to the bolt, or refuses it. */
  readonly request: (input: Input, tools: RequestTools) => Awaitable<AdminRequest | Warned<AdminRequest>>;
  /** The type of the core's answer, where that is not the kind of the output. */
  readonly from?: From;
  /** Needed only where the output differs from the core's answer in more than bytes, which become hex by themselves. */
  readonly json?: (answer: CoreAnswer<NoInfer<From>>) => Fields;
}

interface AnswersItself<Input, Answer> {
  /** It may also refuse by throwing `Refused`. */
  readonly answer: (input: Input, parts: ServerParts, caller: Caller) => Awaitable<Answer | RefusedJson>;
}

/**
 * Any declared verb. Its functions have lost their exact types of input and answer, so that one piece of code can serve
 * all verbs. That is safe, and is the reason for the casts below: a verb's functions only ever get an input that passed
 * its own schema, or the answer to its own request.
 */
export type Verb = BoltVerb | ServerVerb;

export interface BoltVerb<Input = z.ZodObject, Output = OutputSchema, Fields = object>
  extends Declaration<Input, Output>, Route, AsksBolt<object, AdminAnswer["type"], Fields> {}

export interface ServerVerb<Input = z.ZodObject, Output extends OutputSchema = OutputSchema>
  extends Declaration<Input, Output>, Route, AnswersItself<object, Json<Output>> {}

/** Declares a verb that the bolt answers. */
export function verb<
  Input extends z.ZodObject,
  Output extends OutputSchema,
  const From = z.output<Output>["answer"],
  Fields = CoreAnswer<From>,
>(
  declared: Declaration<Input, Output, FieldOf<Input>> & AsksBolt<z.output<Input>, From, Fields>,
): BoltVerb<Input, Output, Fields> {
  return withRoute(declared) as BoltVerb<Input, Output, Fields>;
}

/** Declares a verb that the server answers itself, without its bolt. */
export function serverVerb<Input extends z.ZodObject, Output extends OutputSchema>(
  declared: Declaration<Input, Output, FieldOf<Input>> & AnswersItself<z.output<Input>, NoInfer<Json<Output>>>,
): ServerVerb<Input, Output> {
  return withRoute(declared) as ServerVerb<Input, Output>;
}

function withRoute<Input, Output>(declared: Declaration<Input, Output>): Declaration<Input, Output> & Route {
  const { route } = declared;
  return { ...declared, method: route.startsWith("GET") ? "GET" : "POST", path: route.slice(route.indexOf("/")) };
}

/** The schemas of the answers that a verb can give; nearly every verb has one. */
export function answersOf({ output }: Verb): readonly AnswerSchema[] {
  return output instanceof z.ZodUnion ? output.options : [output];
}
