/** What the routes that are no verbs answer, by their operation ids, for the OpenAPI document. */
import { z } from "zod";
import { agentKinds, type AgentManifest } from "./bootstrap/agent-files.ts";
import type { SignInAnswers } from "./words.ts";

export interface OtherAnswer {
  readonly type: string;
  /** Null for bytes. */
  readonly schema: z.ZodType | null;
  /** The statuses beside 200 that have this body, and no refusal. */
  readonly also?: readonly number[];
}

const json = <Body>(schema: z.ZodType<Body>): OtherAnswer => ({ type: "application/json", schema });
const bytes = (type: string): OtherAnswer => ({ type, schema: null });
const byName = (value: z.ZodType): z.ZodType => z.record(z.string(), value);
const hosts = byName(byName(z.unknown())).describe("The variables of each machine, by its hostname.");
const agentFile = z.object({ kind: z.enum(agentKinds), path: z.string(), sha256: z.string(), size: z.number() });

export const otherAnswers: Readonly<Record<string, OtherAnswer>> = {
  health: json(z.object({ ok: z.literal(true) })),
  readiness: { ...json(z.object({ ready: z.boolean(), why: z.string() })), also: [503] },
  metrics: { type: "text/plain", schema: z.string() },
  openapi: json(z.looseObject({ openapi: z.string() })),
  "join-port": bytes("application/octet-stream"),
  "backup-create": bytes("application/octet-stream"),
  bootstrap: { type: "text/x-shellscript", schema: z.string() },
  "bootstrap-manifest": json<AgentManifest>(z.object({ version: z.string(), files: z.array(agentFile) })),
  ...Object.fromEntries(agentKinds.map((kind) => [`bootstrap-${kind}`, { ...bytes("application/gzip"), also: [206] }])),
  "inventory-ansible": json(
    z.object({ all: z.object({ hosts, children: byName(z.object({ hosts: byName(z.null()) })) }) }),
  ),
  "inventory-ansible-script": json(
    z
      .looseObject({ _meta: z.object({ hostvars: hosts }) })
      .describe("Every other key is a group, with a list of hostnames."),
  ),
  "inventory-prometheus": json(z.array(z.object({ targets: z.array(z.string()), labels: byName(z.string()) }))),
  "sign-in-offer": json<SignInAnswers["offer"]>(
    z.object({ answer: z.literal("sign-in-offer"), issuer: z.string(), url: z.string() }),
  ),
  "sign-in-exchange": json<SignInAnswers["exchange"]>(
    z.object({
      answer: z.literal("signed-in"),
      name: z.string(),
      role: z.string(),
      expiresMs: z.number().nullable(),
      token: z.string().nullable(),
    }),
  ),
  "sign-out": json<SignInAnswers["end"]>(z.object({ answer: z.literal("signed-out") })),
};
