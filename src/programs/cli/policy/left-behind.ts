/**
 * The lines of a publish that name the bolts and machines too old to read the new policy. They keep the previous one.
 */
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import type { AnswerJson } from "../../admin-api/answer-json.ts";

type Published = Extract<AnswerJson, { answer: "published" }>;

export function behindOf({ behind }: Pick<Published, "behind">): readonly HeadingLine[] {
  if (behind === undefined) return [];
  const { bolts, machines, unheard = [], more, unknown } = behind;
  const others = more ? ["perhaps others"] : [];
  const lines: readonly HeadingLine[] = [
    ["too old, with their machines", bolts.join(", ")],
    ["too old to read it", [...machines, ...(machines.length > 0 || unheard.length === 0 ? others : [])].join(", ")],
    [
      "perhaps too old",
      unheard.length === 0 ? "" : `${[...unheard, ...others].join(", ")} (not heard since their bolt started)`,
    ],
    ["not asked", unknown.join(", ")],
  ];
  return lines.filter(([, names]) => names !== "");
}
