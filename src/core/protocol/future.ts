/**
 * What a server has made while its time was ahead. Each end is stored as that time plus a lifetime, so it comes much too
 * late once the time is turned back. The server puts that right when an operator confirms its clock (BO-17).
 */

export const futureKinds = ["access-token", "envoy-token", "invite", "freeze", "hold"] as const;

export interface MadeInFuture {
  readonly kind: (typeof futureKinds)[number];
  readonly id: string;
  /** An access token's name, the server that an invite is bound to, or the machines that the others are for. */
  readonly name: string;
}

export interface FutureRequest {
  readonly type: "made-in-future";
  readonly clockMs: number;
}

export interface FutureAnswer {
  readonly type: "made-in-future";
  readonly made: readonly MadeInFuture[];
}

/** Time services set clocks back by up to this much, which ends nothing. */
export const correctedMs = 60_000;

export function isInFuture(madeMs: number, clockMs: number): boolean {
  return madeMs > clockMs + correctedMs;
}
