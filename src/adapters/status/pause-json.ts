/** The JSON of freezes and holds. */
import { z } from "zod";
import { frozenLacks, holdStates } from "../../core/protocol/pauses.ts";
import { pauseKinds } from "../../core/roster/pause-rows.ts";
import type { Json } from "./json.ts";

export const pauseSchema = z
  .object({
    id: z.string(),
    kind: z.enum(pauseKinds).describe("An `own-hold` was given on the machine, with `vigo hold`."),
    machines: z.string().describe("The pattern of a freeze, or the hostname of a held machine."),
    envoy: z.string().exactOptional().describe("The key of a held machine."),
    by: z.string(),
    reason: z.string(),
    untilMs: z.number().nullable().describe("Null for a freeze that lasts until it is ended."),
    state: z
      .enum(holdStates)
      .exactOptional()
      .describe("Of a hold. `held`: the machine has said that it makes no run. `agent-too-old`: it runs on."),
    lack: z
      .enum(frozenLacks)
      .exactOptional()
      .describe("In a list of freezes: why this bolt cannot give new machines the frozen version."),
  })
  .meta({
    id: "Pause",
    description: "A freeze, under which machines get no new version, or a hold, which stops runs.",
  });
export type PauseJson = Json<typeof pauseSchema>;

export const pausesBriefSchema = z
  .object({
    first: z.array(pauseSchema).describe("The first ten freezes, and the first ten holds."),
    freezes: z.number(),
    holds: z.number(),
  })
  .meta({ id: "Pauses" });
