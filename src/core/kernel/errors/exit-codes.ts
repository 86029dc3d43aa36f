/** The exit codes of vigocli and vigo (CN-6). */

export const exitCodes = {
  done: 0,
  failed: 1,
  badUsage: 2,
  partial: 3,
  refused: 4,
  timedOut: 5,
  conflict: 6,
  halted: 7,
  differs: 8,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];
