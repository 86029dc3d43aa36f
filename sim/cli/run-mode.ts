/** Options that all runs of a command share. */
export interface RunMode {
  /** Encode, verify and decode on every hop. */
  readonly bytes: boolean;
  /** Ed25519 instead of stand-in signatures. */
  readonly realCrypto: boolean;
  /** Refusals that no expectation asks for fail a run. */
  readonly strict?: boolean;
  readonly failsFast?: boolean;
}
