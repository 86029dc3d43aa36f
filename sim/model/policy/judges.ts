/** The judges of P3, and P2 for publishes, rollbacks and pushes. */
import type { Judge, Scene } from "../judge.ts";
import { LastWord } from "./last-word.ts";
import { Machines } from "./machines.ts";
import { Publications } from "./publications.ts";
import { Pushes } from "./pushes.ts";

export function policyJudges(scene: Scene): Judge[] {
  const publications = new Publications(scene);
  return [publications, ...[LastWord, Machines, Pushes].map((Kind) => new Kind(scene, publications))];
}
