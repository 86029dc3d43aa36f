/** The states of scenarios that ask what is really on machines, whatever their bolts know of it. */
import { z } from "zod";
import { harmKinds } from "../world/harms.ts";

const count = z.int().min(0).optional();
const machines = {
  envoy: z.string().max(300).optional().describe("A hostname."),
  envoys: z.string().max(300).optional().describe("Hostnames, as a pattern; all machines without it and envoy."),
  exactly: count.describe("It holds for so many of them; for all unless a number is given."),
  at_least: count.describe("It holds for so many of them, or more."),
  at_most: count.describe("It holds for so many of them, or fewer."),
};
const id = z.string().max(512).describe("The id of a resource, such as `file /etc/motd` or `service nginx`.");
const text = z.string().max(262_144).optional();
const value = z.union([z.string().max(4_096), z.number(), z.boolean()]);

export const machineStateForms = [
  z.strictObject({
    has: id,
    contains: text.describe("A part of the file as the machine has rendered it, or of a field of another resource."),
    content: text.describe("All that is in the file."),
    fields: z
      .record(z.string().max(64), z.union([value, z.array(value).max(100)]))
      .optional()
      .describe("Values of its fields, by their keys in a crate."),
    ...machines,
  }),
  z.strictObject({ lacks: id, ...machines }),
  z.strictObject({
    version: z
      .union([z.int().positive(), z.string().min(1).max(1_000)])
      .describe("Its last run applied what this version gives it: a number, or the stacks or says of a publish."),
    ...machines,
  }),
  z.strictObject({
    harmed: z.union([z.boolean(), z.enum(harmKinds)]).describe("Whether it suffers any harm, or which one."),
    ...machines,
  }),
  z.strictObject({ forgotten: z.boolean().describe("Whether no running bolt has a record of it."), ...machines }),
] as const;

export type MachineState = z.infer<(typeof machineStateForms)[number]>;

export function isMachineState(state: object): state is MachineState {
  return "has" in state || "lacks" in state || "version" in state || "harmed" in state || "forgotten" in state;
}
