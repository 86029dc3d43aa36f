/**
 * Checks that what a server has recorded since the step `record` replays without a difference (I20, HO-6). Each
 * segment begins with the image of the bolt, so this also shows that a bolt is the same after a restore (BO-6).
 */
import { Bolt, type BoltImage } from "../../src/core/bolt/bolt.ts";
import { firstDifference, replay, shown } from "../../src/core/driver/replay.ts";
import type { AnyRequest } from "../../src/core/bolt/machine.ts";
import type { Verifier } from "../../src/core/wire/signatures.ts";
import type { Recording } from "../world/recordings.ts";
import { report, type Finding, type Oracle, type Stage } from "./oracle.ts";

/** What is read here of the JSON of an input or an effect. */
interface Outline {
  readonly type: string;
  readonly call?: number;
  readonly request?: Outline | AnyRequest;
}

const valueCharacters = 200;

export function replays(stage: Stage): Oracle {
  const { world } = stage;
  return {
    atEnd() {
      for (const server of world.processes) {
        const recording = world.recordings.of(server.name);
        if (recording !== undefined) report(stage, server, replayFindings(recording, world.signatures));
      }
    },
  };
}

export function replayFindings(
  { lines, effects }: Pick<Recording, "lines" | "effects">,
  verifier: Verifier,
): Finding[] {
  // The lines come from a bolt of this build, so each image has the type of one.
  const result = replay(lines, (image) => Bolt.restore(image as BoltImage), verifier);
  if (result.type === "same") return [];
  if (result.type === "unreadable") return [["I20", `has a recording that cannot be read: ${result.why}`]];
  if (result.type === "parted")
    return [["I20", `replays to another state at ${result.path}; ${bothText(result.recorded, result.replayed)}`]];
  const input = `the input ${nameOf(JSON.parse(result.input) as Outline)}`;
  const kinds = `replays [${result.replayed.join(" ")}] in place of [${result.recorded.join(" ")}] for ${input}`;
  if (result.replayed.join() !== result.recorded.join()) return [["I20", kinds]];
  const recorded = JSON.parse(effects.get(lines[result.line - 1] ?? "") ?? "[]") as Outline[];
  const replayed = JSON.parse(result.effects) as Outline[];
  for (const [at, effect] of recorded.entries()) {
    const found = firstDifference(effect, replayed[at]);
    if (found === null) continue;
    const asked = effect.type === "respond" ? requestOf(effect, lines.slice(0, result.line)) : undefined;
    const what = asked === undefined ? `effect ${nameOf(effect)} for ${input}` : `answer to ${asked}`;
    return [["I20", `replays another ${what}; at ${found.path} ${bothText(shown(found.left), shown(found.right))}`]];
  }
  return [["I20", `${kinds}, with the fields in another order`]];
}

function nameOf({ type, request }: Outline): string {
  return request === undefined ? type : `${type} ${typeOf(request)}`;
}

function typeOf(request: Outline | AnyRequest): string {
  if ("type" in request) return request.type;
  return ("admin" in request ? request.admin : "peer" in request ? request.peer : request.agent).type;
}

/** The type of the request that an effect answers. It may have come many steps before. */
function requestOf({ call }: Outline, lines: readonly string[]): string | undefined {
  for (const line of lines.toReversed()) {
    const { input } = JSON.parse(line) as { readonly input?: Outline };
    if (input?.request !== undefined && input.call === call) return typeOf(input.request);
  }
  return undefined;
}

function bothText(recorded: string, replayed: string): string {
  return `it recorded ${recorded.slice(0, valueCharacters)} and replays ${replayed.slice(0, valueCharacters)}`;
}
