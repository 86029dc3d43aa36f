/**
 * When an access token is revoked, `vigocli` and the pages list what was made with it: invites and other tokens. These
 * are their words.
 */
import { shortId } from "./amount-text.ts";

interface Made {
  readonly kind: "access-token" | "invite" | "envoy-token";
  readonly id: string;
  readonly name: string;
  readonly createdBy: string | null;
  readonly boltName: string;
  readonly why: string | null;
}

export function madeName({ kind, id, name }: Pick<Made, "kind" | "id" | "name">): string {
  return {
    "access-token": `access token ${name}`,
    invite: `invite ${shortId(id)} for ${name || "whoever carries it"}`,
    "envoy-token": `enrollment token ${shortId(id)} for ${name}`,
  }[kind];
}

export function madeText({ createdBy, boltName, why, ...what }: Made): string {
  const made = `${madeName(what)}, made ${createdBy === null ? "" : `by ${createdBy} `}at ${boltName}`;
  return why === null ? made : `${made}. ${why}`;
}

export function admittedText(names: readonly string[]): string {
  return `These servers joined by its invites and stay members: ${names.join(", ")}.`;
}

export const groupsHeading =
  "These groups cannot start machines without their token, so put a new one into each launch template:";

export function groupText({ pattern, token, next }: Readonly<Record<"pattern" | "token" | "next", string>>): string {
  return `${pattern}, token ${shortId(token)}. Next: ${next}`;
}
