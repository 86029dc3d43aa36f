/** An invite or token that was made with a revoked token, in the words of `vigocli` and the pages. */
import { shortId } from "./amount-text.ts";

interface Made {
  readonly kind: "access-token" | "invite" | "envoy-token";
  readonly id: string;
  readonly name: string;
  readonly createdBy: string | null;
  readonly boltName: string;
}

export function madeText({ kind, id, name, createdBy, boltName }: Made): string {
  const what = {
    "access-token": `access token ${name}`,
    invite: `invite ${shortId(id)} for ${name || "whoever carries it"}`,
    "envoy-token": `envoy token ${shortId(id)} for ${name}`,
  }[kind];
  return `${what}, made ${createdBy === null ? "" : `by ${createdBy} `}at ${boltName}`;
}

export function admittedText(names: readonly string[]): string {
  return `These servers joined by its invites and stay members: ${names.join(", ")}.`;
}
