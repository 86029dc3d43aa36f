/** The routes that send a whole inventory. They are no verbs: their answers are streams in the formats of other programs. */
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { z } from "zod";
import { Refused } from "../../../adapters/os/refused.ts";
import { invariant } from "../../../core/kernel/assert.ts";
import { allows } from "../../../core/protocol/access.ts";
import type { Caller } from "../access/caller.ts";
import { unauthorized, type Credentials, type Guard } from "../access/guard.ts";
import { answerVerb, type Answerer } from "../answer-verb.ts";
import { refuse } from "../http/http-errors.ts";
import { vouchFor } from "../http/https-app.ts";
import { refusedJson } from "../refusal-json.ts";
import { verbs, type VerbAnswer } from "../verbs.ts";
import { maybe } from "../verbs/fields.ts";
import { inventoryChoice } from "../verbs/inventory.ts";
import { connectChoices, inventoryFormats, inventoryText, usualTargetPort, type InventoryStyle } from "./formats.ts";

type Options = Answerer & { readonly guard: Guard; readonly opens: Credentials };

/** A client that reads nothing for this long is cut off. */
const stalledMs = 60_000;
const { role } = verbs.inventory;
const querystring = inventoryChoice.extend({
  port: maybe(z.coerce.number().int().min(1).max(65_535)).describe(
    `The port of each machine: for Prometheus ${usualTargetPort} unless given, for Ansible that of SSH.`,
  ),
  connect: z.enum(connectChoices).default("address").describe("By what the machines are reached."),
});

export function addInventories(app: FastifyInstance, options: Options): void {
  for (const format of inventoryFormats) {
    const summary = `The machines of all bolts, as \`vigocli envoys inventory ${format}\` prints them.`;
    const schema = { operationId: `inventory-${format}`, summary, description: `Needs the role ${role}.`, querystring };
    // With `attachValidation`, a caller without the role is told of that, and not of a mistake in the query.
    app.get(`/api/v1/inventory/${format}`, { schema, attachValidation: true }, (request, reply) =>
      send(format, request, reply, options).catch((caught: unknown) => {
        if (caught instanceof Refused) return refuse(reply, refusedJson(caught.refusal));
        throw caught;
      }),
    );
  }
}

/** Throws `Refused` if the first page is. The refusal of a later page cuts the connection. */
async function send(
  format: InventoryStyle["format"],
  request: FastifyRequest,
  reply: FastifyReply,
  options: Options,
): Promise<FastifyReply> {
  const caller = await options.guard.identify(request, reply, options.opens);
  if (caller === null) throw new Refused(unauthorized);
  // The verb journals the attempt, and words the refusal.
  if (!allows(caller.actor.role, role)) await askPage({}, options, caller);
  if (request.validationError !== undefined) throw request.validationError;
  const { port, connect, ...choice } = request.query as z.output<typeof querystring>;
  reply.raw.once("close", vouchFor(request.socket));
  const pieces = inventoryText((cursor) => askPage({ ...choice, cursor }, options, caller), { format, port, connect });
  const first = await pieces.next();
  const stream = Readable.from(pieces, { objectMode: false });
  stream.unshift(first.value);
  reply.raw.setTimeout(stalledMs, () => reply.raw.destroy());
  return reply.type("application/json").send(stream);
}

async function askPage(input: object, options: Options, caller: Caller): Promise<VerbAnswer<"inventory">> {
  // Agents and bolts get their turn between two pages.
  await setImmediate();
  const page = caller.isValid() ? await answerVerb("inventory", input, options, caller) : refusedJson(unauthorized);
  if (page.answer === "refused") throw new Refused(page.refusal);
  invariant(page.answer === "inventory", "a request for an inventory has another answer");
  return page;
}
