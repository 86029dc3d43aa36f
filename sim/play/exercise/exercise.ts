/**
 * The operator of an exercise, which follows the judged end of a run. He takes one step after the other, and waits for
 * the result of each. Nothing is broken any more, so a refusal or a result that does not come breaks P11.
 */
import type { z } from "zod";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { secondUs, micros } from "../../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import { Spanner } from "../../promises/repaired/spanner.ts";
import { faultSchema } from "../../scenario/fault-forms.ts";
import type { eventSchema, ScenarioEvent, WithoutMoment } from "../../scenario/grammar.ts";
import { stepSchema, successOf } from "../../scenario/steps.ts";
import type { SimProcess } from "../../world/process.ts";
import type { OperatorAnswer, ScenarioRun } from "../scenario-run.ts";

type EventInput = WithoutMoment<z.input<typeof eventSchema>>;

/** The run, as far as an exercise moves it on. */
export interface Stage {
  readonly run: ScenarioRun;
  advance(untilUs: number): void;
  insert(event: ScenarioEvent): void;
}

/** Ends an exercise, with what did not work. */
export class ExerciseFailed extends Error {
  override readonly name: string = "ExerciseFailed";
}

export class Exercise {
  readonly run: ScenarioRun;
  readonly spanner: Spanner;
  /** The bolt that is drained and off. */
  away: SimProcess | null = null;
  readonly #stage: Stage;
  #turn: number;

  constructor(stage: Stage) {
    this.run = stage.run;
    this.spanner = new Spanner(stage.run.model.scene);
    this.#stage = stage;
    this.#turn = stage.run.world.turn;
  }

  /** One of these, and another one next time. The first choice differs between runs. */
  inTurn<Item>(items: readonly Item[]): Item | undefined {
    return items[this.#turn++ % items.length];
  }

  /** The name of the member that gets the next order. */
  anyMember(): string {
    return this.inTurn(this.spanner.members)?.name ?? "";
  }

  /** Whether one bolt is away, no other is silent, and no machine has lost its bolt. Answers then have to be those of a whole spanner. */
  isWhole(): boolean {
    const present = [this.away, ...this.spanner.members].map((one) => one?.id);
    const isPresent = ({ id }: { readonly id: BoltId }): boolean => present.includes(id);
    const lacksNothing = (status: StatusReport | null): boolean =>
      status !== null && status.unserved === undefined && status.bolts.every(isPresent);
    return this.away !== null && this.spanner.members.every((one) => lacksNothing(one.status()));
  }

  /** Plays a step or fault, and waits until its requests are answered. */
  play(input: EventInput): ScenarioEvent {
    const { run } = this;
    const parsed = ("do" in input ? stepSchema : faultSchema).parse({ ...input, at: "0s" });
    const event = { ...parsed, at: micros(Math.ceil(run.world.loop.nowUs) + 1_000) };
    this.#stage.insert(event);
    this.await(() => run.pending().map((what) => `${what} gets no answer`)[0] ?? null, 10_000);
    return event;
  }

  /** Plays a step that has to succeed. Returns its last answer. An activation, and a removal during a move, are repeated. */
  order(input: Extract<EventInput, { do: string }>, retries = 10): AdminAnswer | null {
    const { answers, model } = this.run;
    const id = `exercise-${model.history.events.length}`;
    const step = this.play({ ...input, id });
    const answer = model.history.requests.at(-1)?.answer ?? null;
    if (this.run.unconfirmed.has(id) && this.isWhole()) throw new ExerciseFailed(`${input.do} misses a bolt`);
    if ("do" in step && answers.get(id) === successOf(step)) return answer;
    if (["drain-order BOLT_CUT_OFF", "take-out BUSY"].includes(`${input.do} ${answers.get(id)}`) && retries > 0) {
      this.wait(secondUs);
      return this.order(input, retries - 1);
    }
    const why = answer?.type === "refused" ? `: ${answer.refusal.message}` : "";
    throw new ExerciseFailed(`${input.do} ends with ${answers.get(id)}${why}`);
  }

  ask(server: SimProcess, request: AdminRequest): OperatorAnswer {
    const answers: OperatorAnswer[] = [];
    this.run.ask(server, request, (answer) => answers.push(answer));
    this.await(() => (answers.length > 0 ? null : `${request.type} on ${server.name} gets no answer`), 10_000);
    return answers[0] ?? { type: "no process" };
  }

  wait(spanUs: number): void {
    this.#stage.advance(this.run.world.loop.nowUs + spanUs);
  }

  awaitEqualRosters(): void {
    const digests = (): Set<unknown> => new Set(this.spanner.members.map((one) => one.status()?.digest));
    this.await(() => (digests().size === 1 ? null : "the rosters do not become equal"));
  }

  /** Lets time pass until `whyNot` is null, for at most the settling time. The pauses grow, since looking is dear. */
  await(whyNot: () => string | null, firstPauseUs = 1_000_000): void {
    const { loop, calm } = this.run.world;
    const untilUs = loop.nowUs + calm.settlingUs("fleet");
    for (let pauseUs = firstPauseUs; ; pauseUs = Math.ceil(1.5 * pauseUs)) {
      const why = whyNot();
      if (why === null) return;
      if (loop.nowUs >= untilUs) throw new ExerciseFailed(why);
      this.#stage.advance(Math.min(untilUs, loop.nowUs + pauseUs));
    }
  }
}
