/** The REST verbs and vigocli in front of a bolt of the harness, for callers of any name and role. */
import type { Role } from "../../src/core/protocol/access.ts";
import type { Caller } from "../../src/programs/admin-api/access/caller.ts";
import { Makers } from "../../src/programs/admin-api/access/makers.ts";
import { answerVerb, type Answerer } from "../../src/programs/admin-api/answer-verb.ts";
import { Questions } from "../../src/programs/admin-api/questions/questions.ts";
import type { AskBolt } from "../../src/programs/admin-api/server-parts.ts";
import { verbs, type AnswerJson, type VerbName } from "../../src/programs/admin-api/verbs.ts";
import { fieldsOf, type Answer } from "../../src/programs/cli/session.ts";
import { done } from "../../src/core/kernel/refusal.ts";
import type { CliHost } from "../../src/programs/cli/host.ts";
import type { HarnessBolt } from "./harness-bolt.ts";
import type { Harness } from "./harness.ts";
import { runAt, type Run } from "./cli-world.ts";
import { accessTokens } from "./web-options.ts";

export class HarnessApi {
  /** The policy that a publish finds in stacks/. */
  stacks: Uint8Array = new Uint8Array(0);
  /** The setting `policy.remote_publish`. */
  remotePublish = false;
  readonly #answerer: Answerer;

  constructor(harness: Harness, bolt: HarnessBolt) {
    const ask: AskBolt = (user, request, order) =>
      new Promise((resolve) => {
        let isAnswered = false;
        bolt.driver.onAdmin(user, request, (answer) => ((isAnswered = true), resolve(answer)), order);
        harness.settle();
        for (const { end } of [...harness.bolts.values()].flatMap(({ pushes }) => pushes.splice(0))) end(true);
        if (!isAnswered) harness.run(30_000);
      });
    const onUnnamed = (kind: string, field: string): never => {
      throw new Error(`no schema names the field ${field} of ${kind}`);
    };
    const parts: Partial<Answerer> = {
      ask,
      onUnnamed,
      tokens: accessTokens("break-glass"),
      makers: new Makers(ask),
      questions: new Questions(ask),
      readStacks: () => Promise.resolve(done(this.stacks)),
      allowsRemotePublish: () => this.remotePublish,
      bootstrap: { url: () => "https://east:8443", tlsPin: () => "" } as Answerer["bootstrap"],
    };
    this.#answerer = parts as Answerer;
  }

  /** Throws for a refusal. */
  async ask<Name extends VerbName>(
    verb: Name,
    input: object = {},
    name = "ann",
    role: Role = "owner",
  ): Promise<Answer<Name>> {
    return fieldsOf(verb, await this.#answer(verb, input, name, role));
  }

  cli(line: string, role: Role = "owner", host: Partial<CliHost> = {}): Promise<Run> {
    return runAt(line, (verb, input) => this.#answer(verb, input, "ann", role), host);
  }

  #answer(verb: VerbName, input: unknown, name: string, role: Role): Promise<AnswerJson> {
    const actor = { name, role, address: "192.0.2.7", credential: "token:1" };
    const caller = { actor, isValid: () => true } as Caller;
    return answerVerb(verb, verbs[verb].input.parse(input), this.#answerer, caller);
  }
}
